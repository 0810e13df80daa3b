/// Fakes that behave like the real parts and can be made to fail, contract tests, and generators of
/// random values.
@NullMarked
package dev.millrace.testkit;

import org.jspecify.annotations.NullMarked;
