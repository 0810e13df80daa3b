package dev.millrace.instructions.pipeline;

import static dev.millrace.instructions.pipeline.Tool.Trait.ALWAYS_IN_JVM;
import static dev.millrace.instructions.pipeline.Tool.Trait.FAILS_WITHOUT_MATCH;
import static dev.millrace.instructions.pipeline.Tool.Trait.STOPS_AT_NUL;

import dev.millrace.base.ErrorCode;
import dev.millrace.base.MillraceException;
import dev.millrace.instructions.LineFilter;
import dev.millrace.instructions.TextBlock;
import dev.millrace.instructions.sort.LineCollector;
import dev.millrace.program.PieceInput;
import dev.millrace.program.PipelineHost;
import dev.millrace.program.ShellPipeline;
import dev.millrace.program.TaskContext;
import java.io.IOException;
import java.io.OutputStream;
import java.util.List;
import java.util.stream.Stream;

/// The start of a pipeline, which runs on each piece. Immutable.
///
/// Its first stages, the *head*, are `cut` and `tr`, and always run in the JVM. The remaining
/// stages, the *body*, do so only if each has a filter, and only until a filter meets a block that
/// it isn't sure about. The real tools then take over from that block on.
record Prefix(List<Step> steps) {
  /// A stage of the prefix.
  record Step(ShellPipeline.Command command, Tool.PerLine tool) {}

  /// What a piece has found out.
  ///
  /// @param selectedLines whether the last stage, if it is a `grep`, selected any line
  /// @param endedWithLineFeed see [PipelineHost#feed]
  record Outcome(boolean selectedLines, boolean endedWithLineFeed) {}

  /// Thrown by a collector that needs no more lines.
  static final class EnoughException extends RuntimeException {
    private static final long serialVersionUID = 1;

    EnoughException() {
      super(null, null, /* enableSuppression= */ false, /* writableStackTrace= */ false);
    }
  }

  /// Thrown when the real tools must take over.
  private static final class HandoverException extends RuntimeException {
    private static final long serialVersionUID = 1;

    HandoverException() {
      super(null, null, /* enableSuppression= */ false, /* writableStackTrace= */ false);
    }
  }

  Prefix {
    steps = List.copyOf(steps);
  }

  Prefix plus(Step step) {
    return new Prefix(Stream.concat(steps.stream(), Stream.of(step)).toList());
  }

  boolean has(Tool.Trait trait) {
    return steps.stream().anyMatch(step -> step.tool().is(trait));
  }

  boolean endsWith(Tool.Trait trait) {
    return !steps.isEmpty() && steps.getLast().tool().is(trait);
  }

  List<Step> head() {
    return steps.stream().takeWhile(step -> step.tool().is(ALWAYS_IN_JVM)).toList();
  }

  List<Step> body() {
    return steps.subList(head().size(), steps.size());
  }

  /// Runs the prefix on a piece.
  ///
  /// @throws NotExactException if the output can't be trusted
  Outcome run(PieceInput input, LineCollector collector, PipelineHost host, TaskContext context)
      throws IOException {
    Run run = new Run(input, collector, host, context);
    try {
      if (!body().stream().allMatch(step -> step.tool().filter().isPresent()) || !run.inJvm()) {
        run.withRealTools();
      }
    } catch (EnoughException _) {
      run.selectedLines = true;
    }
    return new Outcome(run.selectedLines, run.endedWithLineFeed);
  }

  private final class Run {
    private final PieceInput input;
    private final LineCollector collector;
    private final PipelineHost host;
    private final TaskContext context;

    /// How much of the head's output the body has processed in the JVM.
    private long doneBytes;

    private boolean selectedLines;
    private volatile boolean endedWithLineFeed;

    Run(PieceInput input, LineCollector collector, PipelineHost host, TaskContext context) {
      this.input = input;
      this.collector = collector;
      this.host = host;
      this.context = context;
    }

    /// Returns false if the real tools have to do the rest.
    boolean inJvm() throws IOException {
      BlockAssembler.Target body =
          chain(
              body(),
              block -> {
                selectedLines |= block.end() > 0;
                collector.add(block.bytes(), block.end());
              });
      try {
        feedHead(block -> {
          host.checkTime(context);
          body.accept(block);
          doneBytes += block.end();
        });
        return true;
      } catch (HandoverException _) {
        return false;
      }
    }

    void withRealTools() throws IOException {
      var output = new BlockAssembler(block -> collector.add(block.bytes(), block.end()));
      int status;
      try {
        status =
            host.runPrefix(
                ShellPipeline.text(body().stream().map(Step::command).toList()),
                this::feedRest,
                output,
                context);
      } catch (MillraceException e) {
        if (e.code() != ErrorCode.PROGRAM_FAILED) {
          throw e;
        }
        status = -1;
      }
      // A single run might not have read this far, and if it has, its error is the one to report.
      if (status != 0 && !(status == 1 && endsWith(FAILS_WITHOUT_MATCH))) {
        throw new NotExactException("a stage failed on a piece of the input");
      }
      selectedLines |= status == 0;
      output.finish();
    }

    private void feedRest(OutputStream stdin) throws IOException {
      feedHead(block -> {
        int skipped = (int) Math.min(doneBytes, block.end());
        doneBytes -= skipped;
        stdin.write(block.bytes(), skipped, block.end() - skipped);
      });
    }

    /// Reads the piece from its start, and passes on the head's output.
    private void feedHead(BlockAssembler.Target target) throws IOException {
      boolean stopsAtNul = has(STOPS_AT_NUL);
      var blocks =
          new BlockAssembler(
              chain(
                  head(),
                  block -> {
                    if (stopsAtNul && block.hasNul()) {
                      throw new NotExactException(
                          "the input has a NUL byte, after which grep prints nothing unless you add -a");
                    }
                    target.accept(block);
                  }));
      endedWithLineFeed = host.feed(input, blocks, context);
      if (blocks.hasIncompleteLine()
          && input.segments().getLast().input() < context.inputCount() - 1) {
        throw new NotExactException("the last line of a binary file continues in the next file");
      }
      blocks.finish();
    }

    private BlockAssembler.Target chain(List<Step> stages, BlockAssembler.Target end) {
      BlockAssembler.Target chain = end;
      for (Step step : stages.reversed()) {
        // The first piece always has the first line, however long that is.
        LineFilter filter = step.tool().filter().orElseThrow().create(context.task() > 0);
        TextBlock output = new TextBlock();
        BlockAssembler.Target next = chain;
        chain =
            block -> {
              output.setEnd(0);
              if (!filter.apply(block, output)) {
                throw new HandoverException();
              }
              next.accept(output);
            };
      }
      return chain;
    }
  }
}
