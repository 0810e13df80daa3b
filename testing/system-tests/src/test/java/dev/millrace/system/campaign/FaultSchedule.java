package dev.millrace.system.campaign;

import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.SplittableRandom;

/// Chooses the faults of each round. Every kind is used once before any is used again.
final class FaultSchedule {
  private static final int OVERLAPPING = 3;

  private final List<Fault> kinds;
  private final SplittableRandom random;
  private final List<Fault> unused = new ArrayList<>();

  FaultSchedule(List<Fault> kinds, SplittableRandom random) {
    this.kinds = kinds;
    this.random = random;
  }

  List<Fault> next() {
    if (unused.isEmpty()) {
      unused.addAll(kinds);
      Collections.shuffle(unused, random);
    }
    List<Fault> round = roundOf(unused);
    unused.removeAll(round);
    return round;
  }

  /// The first of these faults that can overlap, in the order in which they begin. A master is
  /// added in an earlier round than one is removed, so there are always three or four.
  static List<Fault> roundOf(List<Fault> faults) {
    return faults.stream()
        .filter(it -> it != Fault.REMOVE_MASTER || !faults.contains(Fault.ADD_MASTER))
        .limit(OVERLAPPING)
        .sorted(Comparator.comparing(it -> it == Fault.POWER_CUT_OF_ALL))
        .toList();
  }
}
