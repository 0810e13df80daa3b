/// Models the life cycle of one job: its stages, tasks, attempts and failures.
///
/// Start with [dev.millrace.balancer.run.JobRun], a state machine without threads or a clock. The
/// scheduler reports events to it, such as a task starting, finishing or failing, and asks it for
/// the next `CatalogAction`. `StageRun` tracks the tasks of each stage, `FailureRule` decides on
/// retries, and `AttemptLog` keeps the history. After a takeover, `InheritedAttempts` and
/// `MissingAttempts` account for the previous balancer's attempts.
@NullMarked
package dev.millrace.balancer.run;

import org.jspecify.annotations.NullMarked;
