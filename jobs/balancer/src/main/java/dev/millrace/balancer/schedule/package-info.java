/// Schedules the tasks of running jobs on the workers.
///
/// Start with `JobTable`, which makes the decisions and has no threads or clock. Whenever a worker
/// can start another task, `FairShare` picks the job and `TaskPlacement` picks the piece of its
/// input, and `AttemptTable` then tracks the attempt until the worker reports its end.
/// [dev.millrace.balancer.schedule.LiveJobs] adds the lock and the threads, including one
/// `JobDriver` per job, which records results in the catalog and publishes the job. Messages to
/// workers are sent outside the lock, in order, through `Outbox`.
@NullMarked
package dev.millrace.balancer.schedule;

import org.jspecify.annotations.NullMarked;
