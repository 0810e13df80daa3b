package dev.millrace.instructions.sort;

import dev.millrace.model.TaskResult;
import java.util.ArrayList;
import java.util.List;

/// A sorted run in the distributed merge sort: a sequence of sorted lines, stored in one or more
/// consecutive [SortedPart]s of the tasks' outputs. Each part carries *samples* of its lines, which
/// are used to divide a merge into key ranges. Immutable.
record SortedRun(List<Place> parts) {
  /// The location of a part in the output of a stage.
  ///
  /// @param task the task that wrote the part
  /// @param number the index of the part in the task's state
  /// @param offset the position of the part's first byte in the task's output
  record Place(int task, int number, long offset, SortedPart part) {
    /// Returns a copy that keeps only the first sample, to save memory.
    Place withFirstSampleOnly() {
      List<SortedPart.Sample> samples = part.samples();
      return new Place(
          task, number, offset, part.withSamples(samples.subList(0, Math.min(1, samples.size()))));
    }
  }

  SortedRun {
    parts = List.copyOf(parts);
  }

  long sizeBytes() {
    return parts.stream().mapToLong(place -> place.part().sizeBytes()).sum();
  }

  long textBytes() {
    return parts.stream().mapToLong(place -> place.part().textBytes()).sum();
  }

  int longestLineBytes() {
    return parts.stream().mapToInt(place -> place.part().longestLineBytes()).max().orElse(0);
  }

  /// Returns the runs that a stage wrote, in input order and without their samples. If one run ends
  /// before the next begins, the two are joined into a single run, which is how already sorted
  /// input is recognized.
  ///
  /// @param unique whether only the first of equal lines is kept
  static List<SortedRun> of(List<TaskResult> results, boolean unique) {
    List<SortedRun> runs = new ArrayList<>();
    List<Place> current = new ArrayList<>();
    for (Place place : places(results)) {
      if (!current.isEmpty() && !follows(current.getLast().part(), place.part(), unique)) {
        runs.add(new SortedRun(current));
        current.clear();
      }
      current.add(place.withFirstSampleOnly());
    }
    if (!current.isEmpty()) {
      runs.add(new SortedRun(current));
    }
    return runs;
  }

  /// Whether `part` continues the same run as `before`. That is so if both are key ranges of the
  /// same merge, or if the last line of `before` sorts before the first line of `part`. These two
  /// lines may also be equal, unless duplicates still have to be removed.
  private static boolean follows(SortedPart before, SortedPart part, boolean unique) {
    if (part.group() != SortedPart.NO_GROUP && part.group() == before.group()) {
      return true;
    }
    return before.last().isBefore(part.first())
        || (!unique && before.last().isSameLine(part.first()));
  }

  private static List<Place> places(List<TaskResult> results) {
    List<Place> places = new ArrayList<>();
    for (TaskResult result : results) {
      places.addAll(places(result));
    }
    return places;
  }

  private static List<Place> places(TaskResult result) {
    List<Place> places = new ArrayList<>();
    long offset = 0;
    for (SortedPart part : PartCodec.decode(result.state())) {
      places.add(new Place(result.task(), places.size(), offset, part));
      offset += part.sizeBytes();
    }
    return places;
  }

  /// Returns this run with all its samples, which are reloaded from the task results.
  SortedRun withSamples(List<TaskResult> results) {
    List<Place> sampled = new ArrayList<>();
    List<Place> ofTask = List.of();
    for (Place place : parts) {
      if (ofTask.isEmpty() || ofTask.getFirst().task() != place.task()) {
        ofTask = places(results.get(place.task()));
      }
      sampled.add(ofTask.get(place.number()));
    }
    return new SortedRun(sampled);
  }
}
