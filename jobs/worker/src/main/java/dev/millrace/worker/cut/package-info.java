/// Finds where the records of an input begin, and what kind of input it is. It also unpacks
/// compressed inputs.
@NullMarked
package dev.millrace.worker.cut;

import org.jspecify.annotations.NullMarked;
