package dev.millrace.instructions.sort;

import dev.millrace.instructions.sort.SortedPart.Sample;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.function.UnaryOperator;

/// Divides the lines of several sorted runs into key ranges of about the same size, so that the
/// ranges can be merged in parallel. It uses regular sampling (Shi and Schaeffer 1992), and does no
/// I/O.
///
/// Each sampled line represents the bytes from it to the next sample. The size of a range is wrong
/// by at most that much for each run. Lines whose sort keys agree always stay in the same range, so
/// a range can be larger than requested.
final class Splitters {
  /// @param bytes the distance from this sample to the next one of its run
  private record Weight(LinePrefix prefix, long bytes) {}

  private Splitters() {}

  /// Chooses the splitters, which mark the start of every range except the first. A line belongs to
  /// the range of the last splitter that is at or before it.
  ///
  /// @param runs the runs, including their samples
  /// @param rangeBytes the target size of a range
  /// @param boundaryFor maps a sample to a boundary at or before it at which a range may start
  static List<LinePrefix> choose(
      List<SortedRun> runs, long rangeBytes, UnaryOperator<LinePrefix> boundaryFor) {
    List<Weight> weights = new ArrayList<>();
    long bytesLeft = 0;
    for (SortedRun run : runs) {
      for (SortedRun.Place place : run.parts()) {
        addWeights(place.part(), boundaryFor, weights);
        bytesLeft += place.part().textBytes();
      }
    }
    weights.sort(Comparator.comparing(Weight::prefix));
    List<LinePrefix> splitters = new ArrayList<>();
    LinePrefix before = LinePrefix.NONE;
    long currentRangeBytes = 0;
    for (Weight weight : weights) {
      // Start a new range once the current one is large enough, but never between equal keys, and
      // not if the remaining bytes would fill only half a range or less.
      boolean differsFromPrevious = weight.prefix().compareTo(before) != 0;
      if (differsFromPrevious && currentRangeBytes >= rangeBytes && bytesLeft > rangeBytes / 2) {
        splitters.add(weight.prefix());
        currentRangeBytes = 0;
      }
      before = weight.prefix();
      currentRangeBytes += weight.bytes();
      bytesLeft -= weight.bytes();
    }
    return splitters;
  }

  private static void addWeights(
      SortedPart part, UnaryOperator<LinePrefix> boundaryFor, List<Weight> weights) {
    List<Sample> samples = part.samples();
    for (int i = 0; i < samples.size(); i++) {
      long end = i + 1 < samples.size() ? samples.get(i + 1).textOffset() : part.textBytes();
      weights.add(
          new Weight(
              boundaryFor.apply(samples.get(i).prefix()), end - samples.get(i).textOffset()));
    }
  }
}
