package dev.millrace.instructions.sort;

import dev.millrace.base.Bytes;
import dev.millrace.base.ErrorCode;
import dev.millrace.base.MillraceException;
import dev.millrace.base.Text;
import dev.millrace.model.TaskResult;
import dev.millrace.plugin.Split;
import dev.millrace.program.Call;
import dev.millrace.program.Combine;
import dev.millrace.program.KeySorter;
import dev.millrace.program.PieceInput;
import dev.millrace.program.RunNotes;
import dev.millrace.program.Stage;
import dev.millrace.program.StageInput;
import dev.millrace.program.StagePlan;
import dev.millrace.program.TaskContext;
import java.io.IOException;
import java.io.OutputStream;
import java.util.List;
import java.util.StringJoiner;

/// Implements [KeySorter#byKey], the shuffle phase of a map-reduce job: it sorts lines so that
/// equal keys are adjacent, and passes them to the reducer. A line's key is its text before the
/// first separator.
///
/// The first-stage tasks write *runs* (sorted sequences of lines) in the format of [CountedLines].
/// Later stages merge these runs as in an ordinary sort, and each task of the last stage passes one
/// range of keys to the reducer.
///
/// Unlike hash partitions, ranges preserve the key order, so the reducers' outputs can be
/// concatenated without copying.
///
/// @param chosenSeparator the separator that the user specified, or an empty string for the
///   default, a tab
record ByKeyCall(SortCall sort, String chosenSeparator, KeySorter.Reducer reducer)
    implements Call, StagePlan {
  /// A task sets this counter if every line in its output contains the separator. If all tasks set
  /// it, any key can be a boundary between the next stage's key ranges.
  ///
  /// Otherwise, the lines of one key may not be adjacent. With a comma as the separator, the lines
  /// `a`, `a b,1` and `a,1` sort in this order. A boundary at the key `a b` would then split the
  /// key `a` between two reducers, so `CountedLines.keyStart` shortens such boundaries.
  private static final String ALL_SEPARATED = "all lines separated";

  private byte separator() {
    return (byte) (chosenSeparator.isEmpty() ? '\t' : chosenSeparator.charAt(0));
  }

  @Override
  public Split split() {
    return sort.split();
  }

  @Override
  public Combine combine() {
    return new Combine.Stages(this);
  }

  /// Runs a first-stage task, which sorts its share of the input into one run. As the lines are
  /// written, `survey` counts those that lack the separator.
  @Override
  public Bytes run(PieceInput input, OutputStream output, TaskContext context) throws IOException {
    var survey = new SeparatorSurvey(separator());
    Bytes result =
        sort.sort(
            input,
            context,
            (entries, sampleBytes) -> {
              var run =
                  new CountedLines(
                      new RunWriter(output, context.buffer(), CountedLines.ORDER, sampleBytes),
                      survey);
              sort.write(entries, run);
              return run.finish();
            });
    // The counter changes how the keys are divided into ranges, and applies only to a chosen
    // separator.
    if (!chosenSeparator.isEmpty() && survey.allSeparated()) {
      context.addToCounter(ALL_SEPARATED, 1);
    }
    // Choosing a tab explicitly confirms that whole lines are the keys.
    if (!chosenSeparator.equals("\t") && survey.suggestsOtherSeparator()) {
      throw new MillraceException(
          ErrorCode.BAD_INPUT,
          "--by-key: the lines have several fields but no %s, so lines with the same first field might be reduced separately: set --key-separator to the character after the key, such as ' ' or ',', or to '\\t' if whole lines are the keys"
              .formatted(
                  chosenSeparator.isEmpty() ? "tab" : "'" + Text.printable(chosenSeparator) + "'"));
    }
    return result;
  }

  @Override
  public Stage nextStage(int stage, List<TaskResult> results) {
    boolean allSeparated =
        results.stream().allMatch(task -> task.counters().containsKey(ALL_SEPARATED));
    MergeStage merge =
        new MergePlan(CountedLines.ORDER, sort.limits(), sort.memory())
            .nextStage(results, line -> CountedLines.keyStart(line, separator(), allSeparated));
    return new KeyStage(merge, reducer, separator(), allSeparated);
  }

  /// Estimates how many more times the later stages will read the data.
  @Override
  public int passes() {
    return 1;
  }

  /// A stage that merges sorted runs. The last such stage also passes the merged lines to the
  /// reducer.
  private record KeyStage(
      MergeStage merge, KeySorter.Reducer reducer, byte separator, boolean allSeparated)
      implements Stage {
    @Override
    public int tasks() {
      return merge.tasks();
    }

    @Override
    public boolean last() {
      return merge.last();
    }

    @Override
    public Bytes run(int task, StageInput input, OutputStream output, TaskContext context)
        throws IOException {
      // An intermediate stage only merges, and passes the counter on for planning the next stage.
      if (!last()) {
        if (allSeparated) {
          context.addToCounter(ALL_SEPARATED, 1);
        }
        return merge.run(task, input, output, context);
      }
      // If there are no lines at all, the reducer still runs once, with empty input.
      if (merge.groups().getFirst().runs().isEmpty()) {
        reducer.reduce(describeKeyRange(task), _ -> {}, output, context);
      } else {
        merge.read(
            task, input, context, lines -> reduce(describeKeyRange(task), lines, output, context));
      }
      return Bytes.EMPTY;
    }

    /// Describes a task's range for messages, such as `keys from 'a' and before 'm'`. The last
    /// stage has one group of runs, whose `splitters` are the boundaries between the tasks' ranges.
    private String describeKeyRange(int task) {
      List<LinePrefix> splitters = merge.groups().getFirst().splitters();
      var bounds = new StringJoiner(" and ", "keys ", "").setEmptyValue("all keys");
      if (task > 0) {
        bounds.add("from '" + CountedLines.printable(splitters.get(task - 1)) + "'");
      }
      if (task < splitters.size()) {
        bounds.add("before '" + CountedLines.printable(splitters.get(task)) + "'");
      }
      return bounds.toString();
    }

    /// Runs the reducer on one key range. A very frequent key is reported to the user: in the error
    /// message if the reducer hits a resource limit, or through a counter if it succeeds.
    private void reduce(String range, RunMerge lines, OutputStream output, TaskContext context)
        throws IOException {
      ReducerInput text = new ReducerInput(lines, context.buffer(), separator);
      try {
        reducer.reduce(range, text, output, context);
      } catch (MillraceException e) {
        if (e.code() != ErrorCode.LIMIT_HIT) {
          throw e;
        }
        throw text.frequentKey()
            .map(key ->
                new MillraceException(
                    e.code(),
                    "%s (one run reads all lines of a key, and '%s' has at least %d)"
                        .formatted(e.getMessage(), key.text(), key.lines()),
                    e))
            .orElse(e);
      }
      text.frequentKey()
          .ifPresent(key -> context.addToCounter(RunNotes.FREQUENT_KEY + key.text(), key.lines()));
    }
  }
}
