package dev.millrace.net;

import dev.millrace.base.Check;
import dev.millrace.base.ErrorCode;
import dev.millrace.base.MillraceException;
import dev.millrace.model.BucketName;
import dev.millrace.model.JobId;
import dev.millrace.model.VolunteerId;
import dev.millrace.model.task.VolunteerReputation;
import dev.millrace.model.task.VolunteerVerdict;
import java.util.List;
import java.util.Map;
import java.util.Set;

/// The job scheduler's access to the stored data about volunteers (PCs that contribute spare CPU
/// time): their permissions, their reputations, and the outcomes of verifying their results
/// (verdicts). Thread-safe; calls block.
public interface VolunteerLedger {
  /// The ledger for a scheduler that doesn't support volunteers.
  VolunteerLedger NONE =
      new VolunteerLedger() {
        @Override
        public void requireAllowed(BucketName bucket) {
          throw new MillraceException(
              ErrorCode.UNSUPPORTED,
              "--volunteers: this node doesn't support volunteers: remove the option");
        }

        @Override
        public Map<VolunteerId, VolunteerReputation> record(List<VolunteerVerdict> verdicts) {
          return Map.of();
        }

        @Override
        public void noteUnchecked(JobId job, Set<VolunteerId> volunteers) {
          Check.that(volunteers.isEmpty(), "job %s has pieces of volunteers", job);
        }
      };

  /// Fails with ACCESS_DENIED unless volunteers may see the files of a bucket.
  void requireAllowed(BucketName bucket);

  /// Stores verdicts, and returns the reputations of all volunteers whose tokens are valid.
  Map<VolunteerId, VolunteerReputation> record(List<VolunteerVerdict> verdicts);

  /// Records which volunteers, if any, contributed unverified task results to a job. It is called
  /// before the job's result is published.
  void noteUnchecked(JobId job, Set<VolunteerId> volunteers);
}
