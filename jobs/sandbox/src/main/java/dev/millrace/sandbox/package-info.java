/// Runs untrusted programs in isolation from everything else on this machine, as far as the
/// machine's facilities allow. `docs/security.md#the-sandbox` explains what the sandbox guarantees.
///
/// This package has the interface and its values. Start with `Sandbox`: it takes a `SandboxRequest`
/// and returns a `RunningProgram`, which finishes with a `SandboxEnd`. A `SandboxReport` lists
/// which isolation properties hold on this machine.
///
/// The subpackages are listed so that each uses only those after it:
///
/// - `runtime` implements `Sandbox`: it tests the machine, and starts programs.
/// - `supervision` watches a started program, and stops it at a limit.
/// - `cgroup` limits and measures resources with cgroups.
/// - `files` prepares the files that programs see.
/// - `seccomp` builds the system call filters.
/// - `os` wraps `/proc`, the C library and child processes.
/// - `launcher` is the helper JVM for machines without namespaces.
@NullMarked
package dev.millrace.sandbox;

import org.jspecify.annotations.NullMarked;
