/// Runs DuckDB in a separate, sandboxed process. Start with `Engine`, the worker's side of the
/// connection.
///
/// `EngineProcess` builds the command that starts `EngineMain`. The worker then sends it statements
/// and scratch files over standard input, and reads the responses from standard output. The process
/// makes no decisions of its own, and the worker does not trust its responses.
@NullMarked
package dev.millrace.sql.engine;

import org.jspecify.annotations.NullMarked;
