/// Checks that the manual is true: its commands run, and its reference follows the code.
@NullMarked
package dev.millrace.system.manual;

import org.jspecify.annotations.NullMarked;
