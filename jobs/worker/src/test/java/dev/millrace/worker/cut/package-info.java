/// Tests of where inputs are cut.
@NullMarked
package dev.millrace.worker.cut;

import org.jspecify.annotations.NullMarked;
