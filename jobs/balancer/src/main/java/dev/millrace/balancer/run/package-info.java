/// The life of one job: its stages, tasks, attempts and failures.
/// [dev.millrace.balancer.run.JobRun] is a state machine without threads and without a clock.
@NullMarked
package dev.millrace.balancer.run;

import org.jspecify.annotations.NullMarked;
