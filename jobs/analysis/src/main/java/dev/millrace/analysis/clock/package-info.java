/// The time of a table's rows: how it is written, its rate, and how results write it.
@NullMarked
package dev.millrace.analysis.clock;

import org.jspecify.annotations.NullMarked;
