/// The HTTP client's fuzz target. It can't be in `http`, because the testkit depends on that
/// module.
@NullMarked
package dev.millrace.http.client;

import org.jspecify.annotations.NullMarked;
