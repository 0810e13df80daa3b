package dev.millrace.instructions.sort;

import dev.millrace.instructions.sort.MergeStage.Group;
import dev.millrace.model.TaskResult;
import dev.millrace.program.StagePlan;
import java.util.ArrayList;
import java.util.List;
import java.util.function.UnaryOperator;

/// Plans the merge stages of a distributed sort. The first stage produces *runs*, which are blocks
/// of lines that were each sorted in memory, and the merge stages combine them into one.
///
/// Each stage merges groups of adjacent runs. The runs of a group must fit into a task's memory
/// together. Within that limit, groups are as small as they can be without adding a stage. Each
/// group is divided into key ranges, and one task merges each range. The first key of a range is
/// called a *splitter*.
///
/// The last stage has a single group. There is a last stage even if there is only one run, which it
/// copies, because the job's result must be that stage's output.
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
  public MergeStage nextStage(int stage, List<TaskResult> results) {
    return nextStage(results, line -> line);
  }

  /// Plans the stage that merges the runs described by the previous stage's results.
  ///
  /// @param toBoundary maps a sampled line to a boundary at or before it at which a range may start
  MergeStage nextStage(List<TaskResult> results, UnaryOperator<LinePrefix> toBoundary) {
    List<SortedRun> runs = SortedRun.of(results, order.unique());
    List<Group> groups = new ArrayList<>();
    for (List<SortedRun> group : groups(runs)) {
      groups.add(new Group(group, splitters(group, results, toBoundary)));
    }
    return new MergeStage(order, limits, memory, groups);
  }

  /// Estimates one merge stage, which is correct for inputs of up to a few GiB.
  @Override
  public int passes() {
    return 1;
  }

  private List<LinePrefix> splitters(
      List<SortedRun> group, List<TaskResult> results, UnaryOperator<LinePrefix> toBoundary) {
    List<SortedRun> sampled = new ArrayList<>();
    long total = 0;
    for (SortedRun run : group) {
      sampled.add(run.withSamples(results));
      total += run.textBytes();
    }
    return Splitters.choose(sampled, limits.rangeBytes(total), toBoundary);
  }

  /// Divides the runs into groups of adjacent runs that are merged together.
  private List<List<SortedRun>> groups(List<SortedRun> runs) {
    long neededBytes = LineEnds.SPARE_BYTES;
    for (SortedRun run : runs) {
      neededBytes += limits.runBytes(run.longestLineBytes());
    }
    int maxRunsPerGroup =
        neededBytes <= limits.mergeBytes() ? runs.size() : runsPerGroup(runs.size(), neededBytes);
    List<List<SortedRun>> groups = new ArrayList<>();
    List<SortedRun> group = new ArrayList<>();
    long bytes = LineEnds.SPARE_BYTES;
    for (SortedRun run : runs) {
      int more = limits.runBytes(run.longestLineBytes());
      if (group.size() == maxRunsPerGroup || bytes + more > limits.mergeBytes()) {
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

  /// Returns the smallest group size that does not add another stage. This leaves the most memory
  /// for each run. For example, if there are 400 runs and 128 fit into memory, two stages are
  /// needed in any case, so each merges groups of 20.
  ///
  /// @param wantedBytes the memory needed to merge all runs at once
  private int runsPerGroup(int runs, long wantedBytes) {
    double runsThatFit = Math.max(2, (double) limits.mergeBytes() * runs / wantedBytes);
    int stages = (int) Math.ceil(Math.log(runs) / Math.log(runsThatFit) - 1e-9);
    int perGroup = 2;
    while (Math.pow(perGroup, stages) < runs) {
      perGroup++;
    }
    return perGroup;
  }
}
