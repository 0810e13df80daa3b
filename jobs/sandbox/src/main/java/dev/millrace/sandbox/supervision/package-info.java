/// Watches a program from its start until all of its processes are gone.
///
/// Start with `SupervisedProcess`. It polls the program's cgroup and its `TemporaryFiles`, stops
/// the program at a limit (with SIGTERM first where there is time, see `Termination`), and has
/// `ExitClassifier` decide how it ended. Where the kernel enforces no limits, `PolledGroup`
/// measures the process tree instead. `BackgroundProcesses` waits for the processes that a shell
/// command leaves behind.
///
/// A program counts as ended only when none of its processes is left.
@NullMarked
package dev.millrace.sandbox.supervision;

import org.jspecify.annotations.NullMarked;
