/// Gives the worker's tests a sandbox below the machine's own level.
@NullMarked
package dev.millrace.sandbox.runtime;

import org.jspecify.annotations.NullMarked;
