/// An example of the Java client.
package org.example;
