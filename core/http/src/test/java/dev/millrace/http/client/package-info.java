/// Tests of the clients.
@NullMarked
package dev.millrace.http.client;

import org.jspecify.annotations.NullMarked;
