/// Loads plug-in instructions from a home's `plugins` folder, and guards calls into them, so that a
/// plug-in that throws, returns invalid values or hangs harms only its own jobs. This is not a
/// sandbox: a plug-in has all the permissions of the process.
///
/// Start with `Plugins`, which loads each `PluginJar` and wraps its instructions in
/// `GuardedInstruction`. A task runs the resulting `GuardedCall`, which gives the plug-in a
/// `GuardedPiece` to read and a `GuardedOutput` to write to. The calls into plug-in code that read
/// a job's options, run its tasks and combine their results go through `PluginInvocation`, which
/// can abandon a call that doesn't stop.
@NullMarked
package dev.millrace.worker.plugin;

import org.jspecify.annotations.NullMarked;
