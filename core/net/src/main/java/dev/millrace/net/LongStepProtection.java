package dev.millrace.net;

import dev.millrace.base.Clock;
import dev.millrace.base.Limits;
import dev.millrace.model.Job;
import dev.millrace.model.JobFilter;
import dev.millrace.model.catalog.CatalogQuery;
import dev.millrace.model.catalog.Page;
import java.time.Duration;

/// Protects the output of workflow steps that run for days. The catalog doesn't know a step's
/// chunks until the step commits, and garbage collection deletes such unreferenced chunks (orphans)
/// after a day. See decision 254.
public final class LongStepProtection {
  /// Half the age at which orphans are deleted, which leaves a wide margin for clock errors.
  private static final Duration LONG_RUNNING_AGE = Duration.ofHours(12);

  private LongStepProtection() {}

  /// Whether any unfinished step is so old that the deletion of orphans must be postponed.
  public static boolean hasLongRunningSteps(Catalog catalog, Clock clock) {
    long acceptedBefore = clock.currentMillis() - LONG_RUNNING_AGE.toMillis();
    return Page.<Job>stream(last ->
            catalog.query(
                new CatalogQuery.FindJobs(
                    JobFilter.UNFINISHED, last.map(Job::id), Limits.PAGE_ENTRIES)))
        .anyMatch(job ->
            job.spec().program().isStep()
                && !job.state().ended()
                && job.createdMillis() <= acceptedBefore);
  }
}
