/// The instruction `archive`, which writes ZIP and tar archives on all slots.
@NullMarked
package dev.millrace.instructions.archive;

import org.jspecify.annotations.NullMarked;
