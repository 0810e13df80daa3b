package dev.millrace.balancer;

import dev.millrace.balancer.run.JobViews;
import dev.millrace.base.Limits;
import dev.millrace.model.Job;
import dev.millrace.model.JobCounts;
import dev.millrace.model.JobFilter;
import dev.millrace.model.JobId;
import dev.millrace.model.JobInfo;
import dev.millrace.model.JobProgress;
import dev.millrace.model.JobState;
import dev.millrace.model.ObjectRef;
import dev.millrace.model.StoredVersion;
import dev.millrace.model.TaskResult;
import dev.millrace.model.catalog.CatalogQuery;
import dev.millrace.model.catalog.Page;
import dev.millrace.net.Catalog;
import dev.millrace.wire.catalog.KeptOutput;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/// Reads jobs from the catalog one page at a time, newest first and without their inputs. If the
/// catalog's job index is incomplete, the results are the same, but the catalog must scan all jobs.
record StoredJobs(Catalog catalog) {
  /// The number of jobs that a background task holds in memory at once.
  static final int PAGE_JOBS = 50;

  /// Streams the jobs that match a filter.
  ///
  /// @param before if present, only jobs older than this one are returned
  /// @param pageJobs how many jobs to fetch from the catalog at a time
  Stream<Job> find(JobFilter filter, Optional<JobId> before, int pageJobs) {
    return Page.<Job>stream(last ->
            catalog.query(
                new CatalogQuery.FindJobs(
                    indexed(filter), last.map(Job::id).or(() -> before), pageJobs)))
        .filter(job -> filter.matches(job.spec(), job.state()));
  }

  /// The results of a job's finished tasks.
  List<TaskResult> tasks(JobId id) {
    return CatalogQuery.GetTasks.all(catalog::query, id).toList();
  }

  Stream<Job> unfinished() {
    return find(JobFilter.UNFINISHED, Optional.empty(), PAGE_JOBS);
  }

  /// Implements [dev.millrace.client.Jobs#list(JobFilter, Optional, int)].
  Page<Job> page(JobFilter filter, Optional<JobId> before, int limit) {
    Page<Job> page = catalog.query(new CatalogQuery.FindJobs(indexed(filter), before, limit));
    if (page.entries().stream().allMatch(job -> filter.matches(job.spec(), job.state()))) {
      return page;
    }
    // The catalog applied only part of the filter, so scan until a page of real matches is full.
    return Page.first(find(filter, before, Limits.PAGE_ENTRIES), limit);
  }

  /// Returns the part of a filter that the catalog can apply itself. The catalog can't filter by
  /// workflow run, so that is done here.
  private static JobFilter indexed(JobFilter filter) {
    return new JobFilter(filter.owner(), filter.unfinished());
  }

  /// Builds the progress of a job from its record.
  JobProgress progress(JobId id) {
    Job job = catalog.query(new CatalogQuery.GetJob(id));
    if (job.state() != JobState.SUCCEEDED) {
      return JobViews.progressFromRecord(job, 0);
    }
    if (job.files().isPresent()) {
      return JobViews.progressFromRecord(job, job.files().get().sizeBytes());
    }
    ObjectRef ref = new ObjectRef(job.spec().outputBucket(), job.spec().outputKey(), job.output());
    // The result may have been deleted in the meantime.
    long sizeBytes =
        catalog
            .find(new CatalogQuery.GetVersion(ref))
            .map(found -> found instanceof StoredVersion version ? version.sizeBytes() : 0L)
            .orElse(0L);
    return JobViews.progressFromRecord(job, sizeBytes);
  }

  /// Rereads a job that has kept output. The balancer remembers the progress of ended jobs, but the
  /// output may have been discarded since.
  JobProgress refreshed(JobProgress progress) {
    return progress.job().keptBytes().isEmpty()
        ? progress
        : catalog
            .findJob(progress.job().id())
            .map(job -> progress.with(JobInfo.of(job)))
            .orElse(progress);
  }

  /// Discards the output that a failed step has kept. Other jobs keep theirs, because `millrace
  /// run` cancels every job that has failed, and `retry --failed` must still work afterwards.
  JobProgress discardStepOutput(JobProgress progress) {
    return progress.job().state() == JobState.FAILED && progress.job().spec().program().isStep()
        ? progress.with(JobInfo.of(catalog.execute(KeptOutput.discard(progress.job().id()))))
        : progress;
  }

  JobCounts count(Optional<String> owner) {
    return catalog
        .query(new CatalogQuery.CountJobs(owner))
        .orElseGet(() ->
            JobCounts.count(
                find(JobFilter.ofOwner(owner), Optional.empty(), Limits.PAGE_ENTRIES)
                    .map(Job::state)));
  }
}
