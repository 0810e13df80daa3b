/// The contract of `Sandbox`, run as root at every level of isolation.
@NullMarked
package dev.millrace.sandbox.runtime;

import org.jspecify.annotations.NullMarked;
