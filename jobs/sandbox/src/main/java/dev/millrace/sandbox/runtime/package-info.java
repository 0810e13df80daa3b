/// Starts sandboxed programs, at the best level of isolation that the machine offers.
///
/// Start with `BubblewrapSandbox`, the implementation of `Sandbox`. On first use, it opens
/// `SandboxResources`, which owns everything that is set up on the machine, and `SelfTest` tries to
/// break out of the sandbox. A request is then started in one of three ways:
///
/// - `BubblewrapStarter` takes a waiting shell from `WarmShells`, and has it execute bubblewrap
///   with the options from `BwrapOptions`. `ImageMounts` and `ImageStart` add a container image.
/// - `LandlockStarter` uses a `Launcher` on a machine without namespaces, where `RealPaths`
///   replaces the fixed paths with those of a `RunFolder`.
/// - `UnsandboxedStarter` runs the program without isolation, if the machine's owner allows this.
///
/// Sandboxed programs are refused if the self-test shows a gap. Runs of the same job can share a
/// `ReusableSandbox` from the `SandboxPool`, but only while `SandboxState` shows that they have
/// left nothing behind.
@NullMarked
package dev.millrace.sandbox.runtime;

import org.jspecify.annotations.NullMarked;
