/// What `millrace login` keeps in a home.
@NullMarked
package dev.millrace.client.login;

import org.jspecify.annotations.NullMarked;
