/// Shares the workers among the running jobs. `JobTable` decides which task goes where, without
/// threads and without a clock. [dev.millrace.balancer.schedule.LiveJobs] adds the lock, the
/// threads and the catalog.
@NullMarked
package dev.millrace.balancer.schedule;

import org.jspecify.annotations.NullMarked;
