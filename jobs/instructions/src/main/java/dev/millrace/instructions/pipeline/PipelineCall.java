package dev.millrace.instructions.pipeline;

import static dev.millrace.instructions.pipeline.Tool.Trait.FAILS_WITHOUT_MATCH;
import static dev.millrace.instructions.pipeline.Tool.Trait.SQUEEZES_LINES;
import static java.nio.charset.StandardCharsets.US_ASCII;

import dev.millrace.base.Bytes;
import dev.millrace.instructions.sort.LineCollector;
import dev.millrace.model.TaskResult;
import dev.millrace.plugin.Split;
import dev.millrace.program.Call;
import dev.millrace.program.Combine;
import dev.millrace.program.PieceInput;
import dev.millrace.program.PipelineHost;
import dev.millrace.program.PipelinePlanner;
import dev.millrace.program.RunNotes;
import dev.millrace.program.ShellPipeline;
import dev.millrace.program.Stage;
import dev.millrace.program.StagePlan;
import dev.millrace.program.TaskContext;
import java.io.IOException;
import java.io.OutputStream;
import java.util.List;
import java.util.Objects;
import java.util.Optional;

/// Carries out the plan of a pipeline. The first stage runs the prefix on each piece. Unless its
/// output is already the result, later stages combine the pieces and run the rest.
///
/// A piece that doubts its output finishes normally, and says so in a counter. The next stage then
/// ignores all pieces, and runs the whole command on the job's input. That decision follows from
/// the recorded results like any other, so it survives a restart.
///
/// @param rest the stages that run once
/// @param restFilter present if the rest begins with `sort | head`, which needs only the best lines
record PipelineCall(
    Prefix prefix,
    Combiner combiner,
    List<ShellPipeline.Command> rest,
    Optional<Combiner.BestLines> restFilter,
    PipelineHost host)
    implements Call, StagePlan {
  // The names of the counters through which pieces report to the plan.
  private static final String RAN_WHOLE_COMMAND = "whole command";
  private static final String NOT_EXACT = "not exact: ";
  private static final String SELECTED_LINES = "selected lines";
  private static final String TOOLS = "tools";

  /// Ends the state of a piece that no later job may reuse.
  private static final String NOT_REUSABLE = "!";

  @Override
  public Split split() {
    return new Split.Lines();
  }

  @Override
  public Combine combine() {
    return new Combine.Stages(this);
  }

  @Override
  public boolean readsUntilEnd() {
    return true;
  }

  @Override
  public boolean outputDependsOnInputCount() {
    return false;
  }

  @Override
  public List<String> unenforcedLimits() {
    return host.unsplit().unenforcedLimits();
  }

  private boolean hasReusablePieces() {
    return (combiner instanceof Combiner.Concatenate || combiner instanceof Combiner.Sum)
        && !prefix.has(SQUEEZES_LINES);
  }

  @Override
  public Optional<Bytes> stateForShiftedInputs(Bytes state, int indexShift) {
    return hasReusablePieces() && stateText(state).length() == state.length()
        ? Optional.of(state)
        : Optional.empty();
  }

  /// Returns a state as the combiner wrote it.
  static String stateText(Bytes state) {
    return new String(state.toArray(), US_ASCII).replace(NOT_REUSABLE, "");
  }

  private static Bytes notReusable(Bytes state) {
    return Bytes.copyOf((stateText(state) + NOT_REUSABLE).getBytes(US_ASCII));
  }

  @Override
  public Bytes run(PieceInput input, OutputStream output, TaskContext context) throws IOException {
    if (context.isOnlyTask() && context.inputBytes() <= PipelinePlanner.SMALL_INPUT_BYTES) {
      context.addToCounter(RAN_WHOLE_COMMAND, 1);
      var _ = host.unsplit().run(input, output, context);
      return notReusable(Bytes.EMPTY);
    }
    context.addToCounter(RunNotes.LIMITS_CHECKED, 1);
    try {
      context.addToCounter(TOOLS, ToolProbe.fingerprint(host, context));
      try (LineCollector collector = combiner.collector(output, context)) {
        Prefix.Outcome outcome = prefix.run(input, collector, host, context);
        if (outcome.selectedLines()) {
          context.addToCounter(SELECTED_LINES, 1);
        }
        Bytes state = collector.finish();
        return hasReusablePieces() && !outcome.endedWithLineFeed() ? notReusable(state) : state;
      }
    } catch (NotExactException e) {
      context.addToCounter(NOT_EXACT + e.getMessage(), 1);
      return notReusable(Bytes.EMPTY);
    }
  }

  private boolean onlyConcatenates() {
    return combiner instanceof Combiner.Concatenate && rest.isEmpty();
  }

  @Override
  public boolean mayEndAfterFirstStage(int pieces, long inputBytes) {
    return onlyConcatenates() || (pieces == 1 && inputBytes <= PipelinePlanner.SMALL_INPUT_BYTES);
  }

  @Override
  public boolean endsAfterFirstStage(List<TaskResult> pieces) {
    if (any(pieces, RAN_WHOLE_COMMAND)) {
      return true;
    } else if (whyNotExact(pieces).isPresent()) {
      return false;
    }
    if (rest.isEmpty()
        && !(combiner instanceof Combiner.Merge)
        && prefix.endsWith(FAILS_WITHOUT_MATCH)) {
      boolean matched =
          onlyConcatenates()
              ? any(pieces, SELECTED_LINES)
              : Combiner.Sum.totals(pieces).getFirst() > 0;
      if (!matched) {
        host.requireNoMatchAccepted();
      }
    }
    return onlyConcatenates();
  }

  @Override
  public Stage nextStage(int stage, List<TaskResult> results) {
    Optional<String> why = stage == 0 ? whyNotExact(results) : Optional.empty();
    if (why.isEmpty()) {
      return combiner.nextStage(
          results, rest.isEmpty() ? Optional.empty() : Optional.of(this::runRest));
    }
    return new LastStage(
        (input, output, context) -> {
          RunNotes.report(List.of("the command ran once after all, because " + why.get()), context);
          host.runUnsplit(input.jobInput(), output, context);
        },
        /* readsJobInput= */ true);
  }

  @Override
  public int passes() {
    return combiner instanceof Combiner.Merge merge && !merge.sort().counts() ? 1 : 0;
  }

  private void runRest(PipelineHost.Feed combined, OutputStream output, TaskContext context) {
    PipelineHost.Feed feed =
        restFilter.isEmpty() || restFilter.get().equals(combiner)
            ? combined
            : stdin -> writeBestLines(combined, restFilter.get().collector(stdin, context));
    host.runRest(ShellPipeline.text(rest), feed, output, context);
  }

  private static void writeBestLines(PipelineHost.Feed combined, LineCollector best)
      throws IOException {
    var blocks =
        new BlockAssembler(block -> best.add(block.bytes(), block.end()), Integer.MAX_VALUE);
    combined.writeTo(blocks);
    blocks.finish();
    var _ = best.finish();
  }

  private static Optional<String> whyNotExact(List<TaskResult> pieces) {
    if (pieces.stream()
            .map(piece -> piece.counters().get(TOOLS))
            .filter(Objects::nonNull)
            .distinct()
            .count()
        > 1) {
      return Optional.of("the workers' standard tools differ");
    }
    return pieces.stream()
        .flatMap(piece -> piece.counters().keySet().stream())
        .filter(counter -> counter.startsWith(NOT_EXACT))
        .findFirst()
        .map(counter -> counter.substring(NOT_EXACT.length()));
  }

  private static boolean any(List<TaskResult> pieces, String counter) {
    return pieces.stream().anyMatch(piece -> piece.counters().containsKey(counter));
  }
}
