package dev.millrace.balancer.schedule;

import dev.millrace.model.Evidence;
import dev.millrace.model.TaskResult;
import dev.millrace.model.VolunteerId;
import dev.millrace.model.task.VolunteerReputation;
import dev.millrace.model.task.VolunteerVerdict;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.random.RandomGenerator;

/// The balancer's view of the reputations of volunteers (untrusted PCs that contribute CPU time).
/// It combines the reputations in the catalog with the balancer's own verdicts on their results
/// that aren't saved yet. An unknown volunteer gets no tasks. Not thread-safe.
final class VolunteerTrust {
  /// One in this many pieces of a trusted volunteer is checked.
  static final int CHECK_ONE_IN = 10;

  private final RandomGenerator random;
  private final Map<VolunteerId, VolunteerReputation> reputations = new HashMap<>();
  private final List<VolunteerVerdict> unsaved = new ArrayList<>();
  private long revision;

  /// @param random must not be predictable for volunteers
  VolunteerTrust(RandomGenerator random) {
    this.random = random;
  }

  /// Whether a volunteer is neither suspended nor revoked.
  boolean accepts(VolunteerId volunteer) {
    VolunteerReputation reputation = reputations.get(volunteer);
    return reputation != null && !reputation.suspended();
  }

  /// Whether a volunteer is accepted and has had enough results confirmed that a job may check only
  /// a sample of its results.
  boolean trusts(VolunteerId volunteer) {
    return reputations.getOrDefault(volunteer, VolunteerReputation.NEW).trusted();
  }

  /// Whether a result is unchecked and comes from a volunteer that is no longer accepted.
  boolean distrusts(TaskResult result) {
    return result
        .evidence()
        .filter(Evidence::unchecked)
        .flatMap(Evidence::volunteer)
        .filter(volunteer -> !accepts(volunteer))
        .isPresent();
  }

  /// Decides at random whether a trusted volunteer's piece is checked.
  boolean selectsForCheck() {
    return Math.floorMod(random.nextLong(), CHECK_ONE_IN) == 0;
  }

  void addVerdict(VolunteerId volunteer, VolunteerVerdict.Kind kind) {
    unsaved.add(new VolunteerVerdict(volunteer, kind));
    apply(unsaved.getLast());
    revision += kind == VolunteerVerdict.Kind.WRONG ? 1 : 0;
  }

  private void apply(VolunteerVerdict verdict) {
    reputations.computeIfPresent(
        verdict.volunteer(), (_, reputation) -> reputation.after(verdict.kind()));
  }

  /// Returns a counter that increases whenever the result of [#distrusts] may have changed.
  long revision() {
    return revision;
  }

  List<VolunteerVerdict> unsavedVerdicts() {
    return List.copyOf(unsaved);
  }

  /// Replaces the reputations with the stored ones, which now include the first `count` verdicts of
  /// [#unsavedVerdicts].
  void markSaved(int count, Map<VolunteerId, VolunteerReputation> stored) {
    unsaved.subList(0, count).clear();
    reputations.clear();
    reputations.putAll(stored);
    unsaved.forEach(this::apply);
    revision++;
  }
}
