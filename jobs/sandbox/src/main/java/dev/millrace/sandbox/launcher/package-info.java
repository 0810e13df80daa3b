/// The small JVM that starts programs on machines without namespaces. Its class path has only this
/// module, so this package uses nothing but the JDK.
///
/// Start with `LauncherMain`, which reads one `Launch` at a time from the node. It builds a
/// `Landlock` ruleset, and `Spawn` starts the program from a thread that has dropped its privileges
/// and applied that ruleset and the seccomp filter. When the program exits, the launcher kills all
/// remaining descendants before it reports the exit status.
@NullMarked
package dev.millrace.sandbox.launcher;

import org.jspecify.annotations.NullMarked;
