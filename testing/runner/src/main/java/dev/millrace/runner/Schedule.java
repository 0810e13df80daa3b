package dev.millrace.runner;

import java.util.ArrayList;
import java.util.Comparator;
import java.util.Iterator;
import java.util.List;

/// Decides which class starts next. Not thread-safe.
///
/// A class takes one slot, or two if it starts a cluster. Clusters that share too few cores starve
/// each other into elections, so only one runs for every four cores. Cluster classes make up the
/// longest path through a run, so they start first.
final class Schedule {
  private static final int CORES_PER_CLUSTER = 4;

  private final List<TestClass> waiting;
  private final int slots;
  private final int maxClusters;
  private final List<TestClass> running = new ArrayList<>();

  Schedule(List<TestClass> classes, int slots, int cores) {
    this.waiting = new ArrayList<>(classes);
    this.slots = slots;
    this.maxClusters = Math.max(1, cores / CORES_PER_CLUSTER);
    waiting.sort(Comparator.comparing(test -> !test.startsCluster()));
  }

  /// Returns the classes that can start, and counts them as running.
  List<TestClass> start() {
    List<TestClass> started = new ArrayList<>();
    for (Iterator<TestClass> all = waiting.iterator(); all.hasNext() && used() < slots; ) {
      TestClass test = all.next();
      if (!test.startsCluster() || clusters() < maxClusters) {
        all.remove();
        running.add(test);
        started.add(test);
      }
    }
    return started;
  }

  void ended(String className) {
    running.removeIf(test -> test.name().equals(className));
  }

  private long clusters() {
    return running.stream().filter(TestClass::startsCluster).count();
  }

  private int used() {
    return running.stream().mapToInt(test -> test.startsCluster() ? 2 : 1).sum();
  }
}
