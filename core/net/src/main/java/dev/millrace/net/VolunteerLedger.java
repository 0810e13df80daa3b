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

/// The balancer's access to the stored data about volunteers: their permissions, verdicts and
/// reputations. Thread-safe; calls block.
public interface VolunteerLedger {
  /// The ledger of a balancer that no volunteer can reach.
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

  /// Records which volunteers, if any, contributed unchecked pieces to a job's result. It is called
  /// before the result is published.
  void noteUnchecked(JobId job, Set<VolunteerId> volunteers);
}
