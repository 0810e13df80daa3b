/// The protocol between the balancer and workers, the encodings of task results, and the digests
/// under which job results are recorded.
///
/// Start with `WorkerRequest`. The balancer sends one to each host, with a batch of directives or
/// as a poll, and the host responds with a `WorkerStatus` that lists new events. Batches and events
/// are numbered, so resending them is safe. `FileTable`, `StepTable` and `ReductionResult` encode
/// the state that a task passes on for assembling its job's result, and `ResultKey` computes the
/// key for reusing that result.
@NullMarked
package dev.millrace.wire.task;

import org.jspecify.annotations.NullMarked;
