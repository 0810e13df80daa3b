package dev.millrace.worker.reserve;

import dev.millrace.model.task.ResourceClaim;
import dev.millrace.model.task.Resources;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.LongStream;

/// A *claim*, which is a process's request to reserve memory and cores for a command. Claims are
/// shared between processes as empty files, and this class encodes their names:
/// `PROCESS_START_ARRIVAL_BYTES_MILLICORES.granted`, or `.waiting`. `ARRIVAL` orders the claims,
/// and is higher for later ones. Other releases on the same machine read these names too.
///
/// @param startTicks the process's start time, which distinguishes it from an earlier process with
///   the same id
record ClaimFile(long process, long startTicks, ResourceClaim claim) {
  private static final Pattern NAME =
      Pattern.compile(
          "(\\d{1,18})_(\\d{1,18})_(\\d{1,18})_(\\d{1,18})_(\\d{1,9})\\.(granted|waiting)");

  /// Parses the name of a claim's file, or returns nothing for any other name.
  static Optional<ClaimFile> parse(String name) {
    Matcher parts = NAME.matcher(name);
    if (!parts.matches()) {
      return Optional.empty();
    }
    var demand = new Resources(Long.parseLong(parts.group(4)), Integer.parseInt(parts.group(5)));
    var claim =
        new ResourceClaim(Long.parseLong(parts.group(3)), demand, parts.group(6).equals("granted"));
    return Optional.of(
        new ClaimFile(Long.parseLong(parts.group(1)), Long.parseLong(parts.group(2)), claim));
  }

  ClaimFile withGranted(boolean granted) {
    return new ClaimFile(process, startTicks, claim.withGranted(granted));
  }

  String name() {
    Resources demand = claim.demand();
    return LongStream.of(
            process, startTicks, claim.arrival(), demand.memoryBytes(), demand.milliCores())
        .mapToObj(Long::toString)
        .collect(Collectors.joining("_", "", claim.granted() ? ".granted" : ".waiting"));
  }
}
