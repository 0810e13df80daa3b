/// Parses the command lines of the standard tools that instructions replace. An instruction is a
/// program built into Millrace, such as `grep` or `sort`. Both the `millrace` command and the
/// instructions use this package, so they interpret options in the same way.
///
/// Start with `KnownOptions`, which combines an instruction's declared options with the tool's
/// remaining options from `ToolTable`. If a user passes an option that only the real tool supports,
/// `ToolCommand` builds the equivalent `--exec` command for the error message.
@NullMarked
package dev.millrace.model.tool;

import org.jspecify.annotations.NullMarked;
