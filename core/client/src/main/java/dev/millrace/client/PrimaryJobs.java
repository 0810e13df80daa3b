package dev.millrace.client;

import dev.millrace.client.Jobs.JobRequest;
import dev.millrace.model.JobId;
import dev.millrace.model.JobProgress;

/// The interface through which a gateway forwards jobs to the primary balancer, which is the
/// cluster's active job scheduler. The gateway chooses each new job's id, so it can repeat a
/// request whose response was lost, even to a new primary, and the job is still accepted only once.
public interface PrimaryJobs extends Jobs {
  /// Submits a job under this id, unless a job with the id exists. Fails with UNAVAILABLE while an
  /// earlier request for it is under way.
  JobProgress submit(JobId id, JobRequest request);

  /// Runs an earlier job again under the id `id`, unless a job with that id exists.
  JobProgress again(JobId earlier, JobId id);
}
