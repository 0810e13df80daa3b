package dev.millrace.instructions.sort;

import dev.millrace.instructions.sort.MergeStage.Group;
import dev.millrace.model.TaskResult;
import dev.millrace.program.StagePlan;
import java.util.ArrayList;
import java.util.List;
import java.util.function.UnaryOperator;

/// Plans how runs are merged into one. Each stage merges groups of neighbouring runs. A group has
/// as many runs as fit into a task's memory, but no more than the remaining stages need. Several
/// tasks merge a group, and each merges one range of its lines. The last stage has one group. If
/// there is only one run, the last stage copies it, because the answer consists of the output of
/// the last stage.
///
/// Each stage reads and writes all bytes once. The plan needs a few hundred bytes of memory for
/// each run.
final class MergePlan implements StagePlan {
  private final LineOrder order;
  private final SortLimits limits;
  private final SortMemory memory;

  MergePlan(LineOrder order, SortLimits limits, SortMemory memory) {
    this.order = order;
    this.limits = limits;
    this.memory = memory;
  }

  @Override
  public MergeStage after(int stage, List<TaskResult> results) {
    return after(results, line -> line);
  }

  /// @param edge moves a sampled line back to a place at which a range may start
  MergeStage after(List<TaskResult> results, UnaryOperator<LinePrefix> edge) {
    List<SortedRun> runs = SortedRun.of(results, order.unique());
    List<Group> groups = new ArrayList<>();
    for (List<SortedRun> group : groups(runs)) {
      groups.add(new Group(group, splitters(group, results, edge)));
    }
    return new MergeStage(order, limits, memory, groups);
  }

  /// The number of stages: one for inputs of up to a few GiB.
  @Override
  public int passes() {
    return 1;
  }

  private List<LinePrefix> splitters(
      List<SortedRun> group, List<TaskResult> results, UnaryOperator<LinePrefix> edge) {
    List<SortedRun> sampled = new ArrayList<>();
    long total = 0;
    for (SortedRun run : group) {
      sampled.add(run.withSamples(results));
      total += run.textBytes();
    }
    return Splitters.choose(sampled, limits.rangeBytes(total), edge);
  }

  /// Groups of neighbours that are merged together.
  private List<List<SortedRun>> groups(List<SortedRun> runs) {
    long wanted = LineEnds.SPARE_BYTES;
    for (SortedRun run : runs) {
      wanted += limits.runBytes(run.longestBytes());
    }
    int most = wanted <= limits.mergeBytes() ? runs.size() : runsPerGroup(runs.size(), wanted);
    List<List<SortedRun>> groups = new ArrayList<>();
    List<SortedRun> group = new ArrayList<>();
    long bytes = LineEnds.SPARE_BYTES;
    for (SortedRun run : runs) {
      int more = limits.runBytes(run.longestBytes());
      if (group.size() == most || bytes + more > limits.mergeBytes()) {
        groups.add(List.copyOf(group));
        group.clear();
        bytes = LineEnds.SPARE_BYTES;
      }
      group.add(run);
      bytes += more;
    }
    groups.add(List.copyOf(group));
    return groups;
  }

  /// The smallest number of runs in a group that does not need a further stage. With this number
  /// each run has the most memory.
  ///
  /// @param wantedBytes the memory for merging all at once
  private int runsPerGroup(int runs, long wantedBytes) {
    double fitting = Math.max(2, (double) limits.mergeBytes() * runs / wantedBytes);
    int stages = (int) Math.ceil(Math.log(runs) / Math.log(fitting) - 1e-9);
    int perGroup = 2;
    while (Math.pow(perGroup, stages) < runs) {
      perGroup++;
    }
    return perGroup;
  }
}
