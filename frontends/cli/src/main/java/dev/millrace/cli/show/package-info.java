/// Formats the command line's output. Start with `Printable`, which formats single values and
/// escapes untrusted text, and `Table`. Commands print text through `StandardOutput`. With
/// `--json`, they convert values to `JsonFields` with `JsonViews`, and `JsonOut` writes them.
/// Scripts rely on those field names, so they must never be renamed. `Progress` draws progress bars
/// on standard error.
@NullMarked
package dev.millrace.cli.show;

import org.jspecify.annotations.NullMarked;
