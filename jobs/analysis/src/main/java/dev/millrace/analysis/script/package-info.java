/// Runs a lab's own script over the cleaned data, and validates its output. Start with
/// `ScriptRuns`, which passes each person's rows to the script in the sandbox. `ScriptOutput` then
/// parses the untrusted files that the script leaves into the figures, findings and pictures of the
/// report.
@NullMarked
package dev.millrace.analysis.script;

import org.jspecify.annotations.NullMarked;
