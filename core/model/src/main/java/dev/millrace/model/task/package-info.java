/// The messages that the balancer (job scheduler) and workers exchange, and the history of task
/// attempts.
///
/// Start with `TaskOrder`. A worker advertises its capacity in a `WorkerOffer`, and the balancer
/// sends it an order for each attempt. The worker reports progress as a `TaskStatus` and the
/// outcome as a `TaskReport`. The balancer records each `TaskAttempt` in the `JobHistory`.
@NullMarked
package dev.millrace.model.task;

import org.jspecify.annotations.NullMarked;
