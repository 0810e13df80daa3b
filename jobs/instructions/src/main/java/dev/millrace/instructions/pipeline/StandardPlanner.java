package dev.millrace.instructions.pipeline;

import static dev.millrace.instructions.pipeline.Tool.Trait.COUNTS;
import static dev.millrace.instructions.pipeline.Tool.Trait.DROPS_LINES;
import static dev.millrace.instructions.pipeline.Tool.Trait.JOINS_LINES;
import static dev.millrace.instructions.pipeline.Tool.Trait.SQUEEZES_LINES;

import dev.millrace.base.Text;
import dev.millrace.instructions.sort.PipelineSort;
import dev.millrace.program.PipelinePlanner;
import dev.millrace.program.ShellPipeline;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;

/// Divides a pipeline of standard tools into its prefix, its combiner and the rest. Has no side
/// effects.
///
/// The prefix takes stages for as long as they work line by line. The first stage that doesn't
/// chooses the combiner:
///
/// | stage | each piece | once |
/// |---|---|---|
/// | `wc`, `grep -c` | counts | adds up |
/// | `head`, `tail` | keeps its first or last lines | runs the stage again |
/// | `sort \| head` | keeps its best lines | runs both stages again |
/// | `sort \| uniq`, `sort -u` | counts lines in a hash table | merges the counts |
/// | `sort` | sorts | merges |
/// | any other | keeps all lines | runs the stage |
public final class StandardPlanner implements PipelinePlanner {
  /// The most lines that `sort | head` selects without sorting everything.
  private static final int MAX_BEST_LINES = 10_000;

  @Override
  public boolean dependsOnlyOnInput(ShellPipeline pipeline) {
    return pipeline.commands().stream().allMatch(command -> Tools.of(command).isPresent());
  }

  @Override
  public Plan plan(ShellPipeline pipeline) {
    return new Planning(pipeline.commands()).plan();
  }

  private static final class Planning {
    private final List<ShellPipeline.Command> commands;
    private final List<Optional<Tool>> tools;
    private Prefix prefix = new Prefix(List.of());

    /// The index of the first stage that hasn't been planned.
    private int next;

    Planning(List<ShellPipeline.Command> commands) {
      this.commands = commands;
      this.tools = commands.stream().map(Tools::of).toList();
    }

    Plan plan() {
      while (next < commands.size() && !prefix.has(COUNTS) && extendPrefix()) {
        next++;
      }
      if (prefix.has(COUNTS)) {
        return parallel(new Combiner.Sum(), names(0, next), "add up");
      }
      Optional<Combiner.BestLines> best = bestLines(next);
      if (best.isPresent()) {
        return parallel(best.get(), names(0, next + 2), "");
      } else if (toolAt(next) instanceof Tool.Sort(PipelineSort sort)) {
        return sorted(sort);
      } else if (toolAt(next) instanceof Tool.Head(int lines)) {
        return prefix.has(DROPS_LINES)
            ? parallel(new Combiner.FirstLines(lines), names(0, next + 1), "")
            : new Plan.Once("it reads only the first lines", /* splittingMayHelp= */ false);
      } else if (toolAt(next) instanceof Tool.Tail) {
        prefix =
            prefix.plus(
                new Prefix.Step(commands.get(next), new Tool.PerLine(Set.of(), Optional.empty())));
        return parallel(new Combiner.Concatenate(), names(0, next + 1), "");
      }
      return concatenated();
    }

    private boolean extendPrefix() {
      if (!(toolAt(next) instanceof Tool.PerLine tool)) {
        return toolAt(next) instanceof Tool.Copy;
      }
      // A later piece starts as if a line feed had just been squeezed, so a line must have come
      // before.
      if ((tool.is(SQUEEZES_LINES) && (prefix.has(DROPS_LINES) || !prefix.body().isEmpty()))
          || (tool.is(JOINS_LINES) && next < commands.size() - 1)) {
        return false;
      }
      prefix = prefix.plus(new Prefix.Step(commands.get(next), tool));
      return true;
    }

    private Plan sorted(PipelineSort sort) {
      Optional<PipelineSort> counted =
          toolAt(next + 1) instanceof Tool.Uniq(boolean printsCounts)
              ? sort.withUniq(printsCounts)
              : Optional.empty();
      next += counted.isPresent() ? 2 : 1;
      PipelineSort chosen = counted.orElse(sort);
      return parallel(
          new Combiner.Merge(chosen),
          names(0, next),
          chosen.counts() ? "merge the counts" : "merge");
    }

    /// Storing the prefix's output for the rest pays only if the prefix makes it smaller, or is
    /// slow.
    private Plan concatenated() {
      boolean complete = next == commands.size();
      if (complete
          ? !prefix.steps().isEmpty()
          : prefix.steps().stream().anyMatch(step -> !step.command().name().equals("tr"))) {
        return parallel(new Combiner.Concatenate(), names(0, next), "");
      } else if (complete) {
        return new Plan.Once("it only copies its input", /* splittingMayHelp= */ false);
      }
      String name = "'" + Text.printable(commands.get(next).name()) + "'";
      return tools.get(next).isPresent()
          ? new Plan.Once(name + " needs the whole input", /* splittingMayHelp= */ false)
          : new Plan.Once(
              "this use of " + name + " may need the whole input", /* splittingMayHelp= */ true);
    }

    private Optional<Combiner.BestLines> bestLines(int index) {
      return toolAt(index) instanceof Tool.Sort(PipelineSort sort)
              && toolAt(index + 1) instanceof Tool.Head(int lines)
              && lines <= MAX_BEST_LINES
          ? Optional.of(new Combiner.BestLines(sort, lines))
          : Optional.empty();
    }

    /// @param combining what the combiner does, or empty if it only joins the pieces
    private Plan parallel(Combiner combiner, String perPiece, String combining) {
      List<ShellPipeline.Command> rest = commands.subList(next, commands.size());
      Prefix start = prefix;
      Optional<Combiner.BestLines> restFilter = bestLines(next);
      return new Plan.Parallel(
          "run "
              + perPiece
              + " in parallel"
              + (combining.isEmpty() ? "" : ", " + combining)
              + (rest.isEmpty() ? "" : ", then run " + names(next, commands.size()) + " once"),
          host -> new PipelineCall(start, combiner, rest, restFilter, host));
    }

    private Tool toolAt(int index) {
      return index < tools.size() ? tools.get(index).orElseGet(Tool.Whole::new) : new Tool.Whole();
    }

    private String names(int from, int to) {
      return commands.subList(from, to).stream()
          .map(command -> Text.printable(command.name()))
          .collect(Collectors.joining(" | ", "'", "'"));
    }
  }
}
