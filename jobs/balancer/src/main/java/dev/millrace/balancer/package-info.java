/// The job scheduler. It accepts jobs, runs them on the workers' slots, streams their results, and
/// deletes the leftovers of old jobs.
///
/// Start with [dev.millrace.balancer.Balancer], which connects the subpackages. A submitted request
/// is validated by `JobAdmission`. If `ResultReuse` finds an earlier result, that result is used.
/// Otherwise the job is committed to the catalog and handed to `LiveJobs`, which runs it and
/// publishes its result. `ResultStream` streams the result to readers, and `JobCleanup` cleans up
/// later. Jobs and their finished tasks are recorded in the catalog, so a new balancer's
/// `JobResumer` can continue them.
@NullMarked
package dev.millrace.balancer;

import org.jspecify.annotations.NullMarked;
