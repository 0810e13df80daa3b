/// Signing in at real directories and providers, which the tests start on loopback.
@NullMarked
package dev.millrace.system.signin;

import org.jspecify.annotations.NullMarked;
