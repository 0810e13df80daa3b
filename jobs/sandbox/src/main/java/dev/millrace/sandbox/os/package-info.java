/// The operating system facilities that the rest of the sandbox builds on.
///
/// `MachineFacts` describes the machine, and lets tests simulate another one. `ProcessStarter`
/// starts child processes, `ProcessStat` reads their state from `/proc`, and `Libc` has the calls
/// that the JDK lacks. `CleanupSteps` releases what was created for a program, and `Folders`
/// removes its files without following the links that it may have left.
@NullMarked
package dev.millrace.sandbox.os;

import org.jspecify.annotations.NullMarked;
