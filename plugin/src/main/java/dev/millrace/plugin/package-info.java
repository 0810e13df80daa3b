/// The API for writing your own instructions as plug-ins. It uses only the JDK.
///
/// Start with [dev.millrace.plugin.Instruction]. Millrace checks the user's arguments against the
/// instruction's `Option`s, and asks it for a `Call`. It then cuts the inputs into `Piece`s where
/// the call's `Split` allows, and runs the call on many pieces in parallel. The result must not
/// depend on where the inputs were cut, which you can test with `Rehearsal`.
@NullMarked
package dev.millrace.plugin;

import org.jspecify.annotations.NullMarked;
