/// Implements `--each`, which runs a program separately on each input so that each has its own
/// output.
///
/// Start with `EachCall`. It wraps the program's call, presents one input at a time through
/// `OneInput` and `OneInputContext`, and runs any reduction or further stages in the same task,
/// passing data between stages through a `Spool`.
@NullMarked
package dev.millrace.worker.each;

import org.jspecify.annotations.NullMarked;
