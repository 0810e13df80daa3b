package dev.millrace.instructions.sort;

import dev.millrace.base.Bytes;
import dev.millrace.base.Check;
import dev.millrace.instructions.sort.RunReader.Slice;
import dev.millrace.program.Stage;
import dev.millrace.program.StageInput;
import dev.millrace.program.TaskContext;
import java.io.IOException;
import java.io.OutputStream;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/// A stage of a distributed sort that merges groups of *runs*, as planned by `MergePlan`. A run is
/// a sequence of sorted lines that the previous stage wrote. Each group is divided into key ranges,
/// and one task merges each range. A stage with only one group is the last.
///
/// A task reads its range of each run once, plus one or two frames (the units in which stored data
/// is read) at each end to find the boundaries. It takes at least [SortLimits#runBytes] of memory
/// per run, and up to a full share of `SortMemory` if that allows larger reads.
record MergeStage(LineOrder order, SortLimits limits, SortMemory memory, List<Group> groups)
    implements Stage {
  /// Runs that are merged into one.
  ///
  /// @param runs in the order of the input
  /// @param splitters the key at which each range starts, except for the first range
  record Group(List<SortedRun> runs, List<LinePrefix> splitters) {
    Group {
      runs = List.copyOf(runs);
      splitters = List.copyOf(splitters);
    }

    int ranges() {
      return splitters.size() + 1;
    }
  }

  MergeStage {
    groups = List.copyOf(groups);
  }

  @Override
  public int tasks() {
    return groups.stream().mapToInt(Group::ranges).sum();
  }

  @Override
  public boolean last() {
    return groups.size() == 1;
  }

  @Override
  public Bytes run(int task, StageInput input, OutputStream output, TaskContext context)
      throws IOException {
    // Tasks are numbered through the ranges of all groups. If the first group has three ranges,
    // task 4 merges range 1 of the second group.
    int range = task;
    for (int group = 0; group < groups.size(); group++) {
      int ranges = groups.get(group).ranges();
      if (range < ranges) {
        Task run = new Task(group, range, input, context);
        try (SortMemory.Grant grant = run.takeMemory()) {
          // Return a description of the merged lines, from which the next stage is planned.
          return PartCodec.encode(run.merge(grant.bytes(), output).stream().toList());
        }
      }
      range -= ranges;
    }
    throw new IllegalArgumentException("bug: task " + task + " of " + tasks());
  }

  /// Returns this last stage with all its keys in one range.
  MergeStage asOneRange() {
    return new MergeStage(
        order, limits, memory, List.of(new Group(groups.getFirst().runs(), List.of())));
  }

  /// Reads the merged lines of a range.
  interface RangeReader {
    void read(RunMerge lines) throws IOException;
  }

  /// Passes the merged lines of one range of the last stage to `reader`, unless the range is empty.
  void read(int range, StageInput input, TaskContext context, RangeReader reader)
      throws IOException {
    Task task = new Task(/* groupIndex= */ 0, range, input, context);
    try (SortMemory.Grant grant = task.takeMemory()) {
      byte[] bytes = grant.bytes();
      List<Task.Source> sources = task.sources(bytes);
      if (!sources.isEmpty()) {
        reader.read(new RunMerge(order, bytes, task.readers(sources, bytes)));
      }
    }
  }

  /// Merges one key range of one group. It works in a single array, `bytes`, whose last
  /// `LineEnds.SPARE_BYTES` are padding, because the search for a line's end may read past it.
  private final class Task {
    private final int groupIndex;
    private final Group group;
    private final int range;
    private final StageInput input;
    private final TaskContext context;

    Task(int groupIndex, int range, StageInput input, TaskContext context) {
      this.groupIndex = groupIndex;
      this.group = groups.get(groupIndex);
      this.range = range;
      this.input = input;
      this.context = context;
    }

    SortMemory.Grant takeMemory() {
      int minBytes = LineEnds.SPARE_BYTES;
      long total = 0;
      for (SortedRun run : group.runs()) {
        minBytes += limits.runBytes(run.longestLineBytes());
        total += run.sizeBytes();
      }
      // More memory is useful only up to the size of this task's range. That isn't known yet,
      // because finding the range needs memory too, so assume twice the average size.
      long usefulBytes = minBytes + 2 * total / group.ranges();
      return memory.take(minBytes, usefulBytes, context);
    }

    /// Merges this task's range into `output`, and describes what was written. Returns empty if the
    /// range has no lines.
    Optional<SortedPart> merge(byte[] bytes, OutputStream output) throws IOException {
      List<Source> sources = sources(bytes);
      if (sources.isEmpty()) {
        return Optional.empty();
      }
      long size = sources.stream().mapToLong(Source::sizeBytes).sum();
      boolean last = groups.size() == 1;
      // A stage normally samples the keys that it writes, for use by the next stage. The last stage
      // needs no samples, so if only one run has lines in this range, it copies them unparsed.
      if (last && sources.size() == 1) {
        copy(sources.getFirst(), bytes, output);
        return Optional.of(
            new SortedPart(
                groupIndex, size, /* longestLineBytes= */ 0, List.of(), LinePrefix.NONE));
      }
      // The last argument is the distance between samples, which is unlimited in the last stage.
      RunWriter writer =
          new RunWriter(
              output, context.buffer(), order, last ? Long.MAX_VALUE : limits.sampleBytes(size));
      int lastLineOffset = new RunMerge(order, bytes, readers(sources, bytes)).writeTo(writer);
      context.addToCounter("lines", writer.lines());
      return writer.finish(groupIndex, bytes, lastLineOffset);
    }

    /// The part of a run that this task merges.
    ///
    /// @param slices byte ranges in the outputs of the previous stage's tasks
    /// @param longestBytes the length of the run's longest line
    private record Source(List<Slice> slices, int longestBytes) {
      long sizeBytes() {
        return slices.stream().mapToLong(Slice::sizeBytes).sum();
      }
    }

    /// Searches each run for the bytes that fall into this task's key range, using `bytes` as a
    /// buffer. Runs without such bytes are left out.
    private List<Source> sources(byte[] bytes) {
      Optional<LinePrefix> low =
          range == 0 ? Optional.empty() : Optional.of(group.splitters().get(range - 1));
      Optional<LinePrefix> high =
          range == group.splitters().size()
              ? Optional.empty()
              : Optional.of(group.splitters().get(range));
      RunReader reader =
          new RunReader(input, order.ends(), bytes, 0, bytes.length - LineEnds.SPARE_BYTES);
      // The search bisects down to half of one read (`stepBytes`), and scans the rest.
      RunSearch search = new RunSearch(reader, bytes, order, Math.max(2, limits.stepBytes() / 2));
      List<Source> sources = new ArrayList<>();
      for (SortedRun run : group.runs()) {
        List<Slice> slices = search.slicesInRange(run.withSamples(input.parts()), low, high);
        if (!slices.isEmpty()) {
          sources.add(new Source(slices, run.longestLineBytes()));
        }
      }
      return sources;
    }

    /// Divides the memory: each run gets what it needs and an equal share of the rest.
    private List<RunReader> readers(List<Source> sources, byte[] bytes) {
      int needed = LineEnds.SPARE_BYTES;
      for (Source source : sources) {
        needed += limits.runBytes(source.longestBytes());
      }
      int rest = (bytes.length - needed) / sources.size();
      List<RunReader> readers = new ArrayList<>();
      int from = 0;
      for (Source source : sources) {
        int to = from + limits.runBytes(source.longestBytes()) + rest;
        RunReader reader = new RunReader(input, order.ends(), bytes, from, to);
        reader.begin(source.slices(), to - from);
        readers.add(reader);
        from = to;
      }
      Check.that(from + LineEnds.SPARE_BYTES <= bytes.length, "%d bytes for runs", from);
      return readers;
    }

    private void copy(Source source, byte[] bytes, OutputStream output) throws IOException {
      for (Slice slice : source.slices()) {
        for (long at = slice.from(); at < slice.to(); ) {
          int maxLength = (int) Math.min(bytes.length, slice.to() - at);
          int count = input.read(slice.task(), at, bytes, 0, maxLength);
          Check.that(count > 0, "task %d wrote less than it said", slice.task());
          output.write(bytes, 0, count);
          at += count;
        }
      }
    }
  }
}
