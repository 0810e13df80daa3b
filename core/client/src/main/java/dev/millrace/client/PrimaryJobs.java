package dev.millrace.client;

import dev.millrace.client.Jobs.JobRequest;
import dev.millrace.model.JobId;
import dev.millrace.model.JobProgress;

/// The jobs as a gateway asks the primary balancer for them. The gateway chooses the id of a new
/// job. So it can repeat a request whose answer was lost, also at the next primary, and the job is
/// accepted once.
public interface PrimaryJobs extends Jobs {
  /// As [#submit(JobRequest)], unless the job `id` exists. UNAVAILABLE while an earlier request for
  /// it is under way.
  JobProgress submit(JobId id, JobRequest request);

  /// As [#again(JobId)], unless the job `id` exists.
  JobProgress again(JobId earlier, JobId id);
}
