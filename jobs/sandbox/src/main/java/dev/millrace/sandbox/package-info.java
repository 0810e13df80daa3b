/// Runs untrusted programs in isolation from everything else on this machine, as far as the
/// machine's facilities allow. `docs/sandbox.md` explains what the sandbox guarantees.
///
/// Start with the `Sandbox` interface and its implementation, `BubblewrapSandbox`. On first use,
/// `SelfTest` tries to break out of the best sandbox that the machine offers, and programs are
/// refused if that shows a gap. A `SandboxRequest` is then started by `BubblewrapStarter` in
/// bubblewrap, or by `LandlockStarter` on a machine without namespaces. The resulting
/// `SupervisedProcess` enforces the limits through a `Cgroup`, and makes sure that no process
/// survives. Runs of the same job can share a `ReusableSandbox`, but only while `SandboxState`
/// shows that they have left nothing behind.
@NullMarked
package dev.millrace.sandbox;

import org.jspecify.annotations.NullMarked;
