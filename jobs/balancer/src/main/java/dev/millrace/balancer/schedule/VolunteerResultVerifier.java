package dev.millrace.balancer.schedule;

import dev.millrace.model.Evidence;
import dev.millrace.model.Sha256;
import dev.millrace.model.TaskId;
import dev.millrace.model.TaskResult;
import dev.millrace.model.VolunteerId;
import dev.millrace.model.VolunteerUse;
import dev.millrace.model.task.VolunteerVerdict.Kind;
import dev.millrace.model.task.WorkerOffer;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/// Verifies the results that volunteers (untrusted PCs that contribute CPU time) compute for one
/// job. It decides which results are accepted, and who may compute a piece of the input next. Not
/// thread-safe.
///
/// Every volunteer's result needs checking, unless the job checks only a sample and the volunteer
/// is trusted (see below). When a result needs checking, only its digest is kept, as a *vote*, and
/// the piece is queued again. The piece is settled by one of the cluster's own workers, or by
/// matching votes from two different volunteers. At least one of them must be *trusted*, which
/// means that enough of its earlier results have been confirmed. After a mismatch or a failure,
/// only the cluster's own workers get the piece, so volunteers can delay it at most twice.
///
/// For example, a new volunteer A returns digest X, and the piece then goes to a trusted volunteer
/// B. If B also returns X, its result is accepted. If B returns Y, one of the cluster's workers
/// computes the piece. If that gives Y too, B is recorded as having agreed, and A as wrong.
///
/// A settled result carries `Evidence`: its digest, the volunteer that computed it, and whether it
/// went unchecked.
///
/// Two new volunteers can't settle a piece, because one person with two tokens could otherwise
/// confirm their own false results.
final class VolunteerResultVerifier {
  private record Vote(VolunteerId volunteer, Sha256 digest) {}

  /// The job's setting for whether volunteers are used, and how many of their results are checked.
  private final VolunteerUse use;

  /// The volunteers' track records. It `accepts` any volunteer that isn't suspended or revoked.
  private final VolunteerTrust trust;

  /// The votes on each unsettled piece. A piece is identified by the number of its task.
  private final Map<Integer, Set<Vote>> votes = new HashMap<>();

  private final Set<Integer> withheldFromVolunteers = new HashSet<>();

  /// The value of `trust.revision()` at the last call of [#pollReviewDue].
  private long seenRevision = -1;

  VolunteerResultVerifier(VolunteerUse use, VolunteerTrust trust) {
    this.use = use;
    this.trust = trust;
  }

  /// Whether a worker may get a task. The cluster's own workers always may. A volunteer gets only
  /// pieces of the job's input (stage 0) that aren't withheld. If the piece already has a vote, the
  /// volunteer must also be trusted, and must not be the one that cast the vote.
  boolean mayAssign(TaskId task, WorkerOffer worker) {
    if (worker.volunteer().isEmpty()) {
      return true;
    }
    VolunteerId volunteer = worker.volunteer().get();
    return task.stage() == 0
        && !withheldFromVolunteers.contains(task.task())
        && trust.accepts(volunteer)
        && votesOn(task.task()).stream()
            .allMatch(vote -> trust.trusts(volunteer) && !vote.volunteer.equals(volunteer));
  }

  private Set<Vote> votesOn(int task) {
    return votes.getOrDefault(task, Set.of());
  }

  /// Reserves a piece for the cluster's own workers, so that no volunteer gets it.
  void withhold(int task) {
    withheldFromVolunteers.add(task);
  }

  /// Has the cluster's own workers check a result that was accepted unchecked.
  ///
  /// @return false if the result needs no check
  boolean recheck(TaskResult result) {
    Optional<Vote> vote =
        result
            .evidence()
            .filter(Evidence::unchecked)
            .flatMap(it -> it.volunteer().map(volunteer -> new Vote(volunteer, it.digest())));
    vote.ifPresent(it -> {
      votes.computeIfAbsent(result.task(), _ -> new LinkedHashSet<>()).add(it);
      withhold(result.task());
    });
    return vote.isPresent();
  }

  /// Returns the result to accept, with its evidence, or empty if the piece must be computed again.
  Optional<TaskResult> verify(TaskResult result, WorkerOffer worker) {
    Optional<Sha256> digest = result.evidence().map(Evidence::digest);
    if (worker.volunteer().isEmpty()) {
      // The cluster's own worker is always right. If a volunteer voted for the same digest, credit
      // that volunteer in the evidence.
      Optional<Evidence> confirmed =
          votesOn(result.task()).stream()
              .filter(vote -> digest.equals(Optional.of(vote.digest)))
              .findFirst()
              .map(vote ->
                  new Evidence(vote.digest, Optional.of(vote.volunteer), /* unchecked= */ false));
      digest.ifPresent(correctDigest -> recordVerdicts(result.task(), correctDigest));
      return Optional.of(confirmed.map(result::with).orElse(result));
    }
    VolunteerId volunteer = worker.volunteer().get();
    if (digest.isEmpty() || !trust.accepts(volunteer)) {
      withhold(result.task());
      return Optional.empty();
    }
    return addVote(result.task(), new Vote(volunteer, digest.get())).map(result::with);
  }

  /// Counts a volunteer's vote. Returns the evidence if that settles the piece, or empty if the
  /// piece must be computed again.
  private Optional<Evidence> addVote(int task, Vote vote) {
    List<Vote> earlier = List.copyOf(votesOn(task));
    // If the job verifies only a sample, a trusted volunteer's result is accepted unchecked unless
    // it is drawn for that sample.
    if (earlier.isEmpty()
        && use == VolunteerUse.SAMPLE
        && trust.trusts(vote.volunteer)
        && !trust.selectsForCheck()) {
      trust.addVerdict(vote.volunteer, Kind.UNCHECKED);
      return Optional.of(
          new Evidence(vote.digest, Optional.of(vote.volunteer), /* unchecked= */ true));
    }
    votes.computeIfAbsent(task, _ -> new LinkedHashSet<>()).add(vote);
    if (earlier.size() == 1 && confirm(earlier.getFirst(), vote)) {
      recordVerdicts(task, vote.digest);
      return Optional.of(
          new Evidence(vote.digest, Optional.of(vote.volunteer), /* unchecked= */ false));
    }
    // If a second vote didn't settle the piece, leave it to the cluster's own workers.
    if (!earlier.isEmpty()) {
      withhold(task);
    }
    return Optional.empty();
  }

  /// Whether two votes together settle a piece.
  private boolean confirm(Vote first, Vote second) {
    return first.digest.equals(second.digest)
        && !first.volunteer.equals(second.volunteer)
        && trust.accepts(first.volunteer)
        && (trust.trusts(first.volunteer) || trust.trusts(second.volunteer));
  }

  private void recordVerdicts(int task, Sha256 correctDigest) {
    for (Vote vote : votesOn(task)) {
      trust.addVerdict(
          vote.volunteer, vote.digest.equals(correctDigest) ? Kind.AGREED : Kind.WRONG);
    }
    votes.remove(task);
  }

  /// Whether trust in a volunteer may have changed since the previous call, so that the job's
  /// results must be reviewed.
  boolean pollReviewDue() {
    boolean due = use.wanted() && seenRevision != trust.revision();
    seenRevision = trust.revision();
    return due;
  }
}
