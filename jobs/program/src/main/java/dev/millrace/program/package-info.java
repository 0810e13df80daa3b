/// The interface between programs and the code that plans and runs them. Start with `Call`, which
/// is a program bound to its arguments.
///
/// When a job is submitted, `Programs` resolves its program into a `Call`. The planner asks the
/// call how its input may be split, and divides the concatenated inputs (`InputLayout`) into
/// `Piece`s. A worker runs the call on each piece, giving it a `PieceInput` and a `TaskContext`.
/// Finally, the call's `Combine` determines how the outputs become the job's result. A piece may be
/// rerun on any machine, so its output must depend only on the arguments and the inputs.
///
/// Built-in instructions implement [dev.millrace.program.Instruction] directly. Plug-ins implement
/// the smaller interface in `dev.millrace.plugin`, and guards adapt it to this one.
@NullMarked
package dev.millrace.program;

import org.jspecify.annotations.NullMarked;
