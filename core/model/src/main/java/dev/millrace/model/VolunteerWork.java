package dev.millrace.model;

import java.util.List;
import java.util.stream.Stream;

/// How much of a job's result was computed by volunteers.
///
/// @param pieces the number of pieces that volunteers computed
/// @param unchecked how many of those pieces were computed only once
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

  /// Describes the share in a phrase for people.
  public String describe() {
    return "%s%s from volunteers, %s not checked"
        .formatted(pieces, pieces == 1 ? " task" : " tasks", unchecked);
  }
}
