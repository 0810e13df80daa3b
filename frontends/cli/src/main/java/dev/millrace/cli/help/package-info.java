/// Renders the command line's help pages, man page and completion scripts. Start with [Manual],
/// which holds a `CommandPage` for each command and a `ProgramPage` for each program. `PageText`,
/// `ManPage`, `BashCompletion` and `ZshCompletion` all render these same descriptions, so their
/// output stays consistent.
@NullMarked
package dev.millrace.cli.help;

import org.jspecify.annotations.NullMarked;
