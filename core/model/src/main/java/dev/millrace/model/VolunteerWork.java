package dev.millrace.model;

import java.util.List;
import java.util.stream.Stream;

/// How much of a job's result was computed by volunteers (PCs that contribute spare CPU time).
///
/// @param pieces the number of tasks that volunteers ran
/// @param unchecked how many of those tasks ran only once, so that their results weren't verified
public record VolunteerWork(int pieces, int unchecked) {
  public static final VolunteerWork NONE = new VolunteerWork(0, 0);

  public static VolunteerWork of(Stream<TaskResult> results) {
    List<Evidence> all =
        results
            .flatMap(result -> result.evidence().stream())
            .filter(evidence -> evidence.volunteer().isPresent())
            .toList();
    return new VolunteerWork(all.size(), (int) all.stream().filter(Evidence::unchecked).count());
  }

  public VolunteerWork plus(VolunteerWork other) {
    return new VolunteerWork(pieces + other.pieces, unchecked + other.unchecked);
  }

  /// Describes the volunteers' contribution for users, such as `12 tasks from volunteers, 3 not
  /// checked`.
  public String describe() {
    return "%s%s from volunteers, %s not checked"
        .formatted(pieces, pieces == 1 ? " task" : " tasks", unchecked);
  }
}
