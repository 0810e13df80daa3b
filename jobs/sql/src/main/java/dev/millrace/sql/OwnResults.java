package dev.millrace.sql;

import dev.millrace.base.ErrorCode;
import dev.millrace.base.ErrorInfo;
import dev.millrace.base.MillraceException;
import dev.millrace.base.ShellWords;
import dev.millrace.base.Text;
import dev.millrace.model.KeyPaths;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/// Asks before a query reads an earlier query result as part of the folder or pattern from which
/// that result was computed, since its rows would count twice.
public final class OwnResults {
  private OwnResults() {}

  /// See [dev.millrace.program.Call#checkQueryResults] for the arguments.
  ///
  /// @throws MillraceException ANSWER_NEEDED
  public static void requireNone(
      QueryText text,
      Answers answers,
      List<String> labels,
      Map<String, List<String>> sourcesByResult) {
    Set<String> inputs = sourcesByResult.isEmpty() ? Set.of() : new HashSet<>(labels);
    sourcesByResult.forEach((result, sources) -> {
      Optional<String> answer = answers.answerFor(Answers.Question.FILE, result);
      for (StoredName table : text.fileNames()) {
        // DuckDB's own readers read every matching file, so they can't skip one.
        boolean canSkip = !text.rawFiles().contains(table);
        boolean answered = canSkip ? answer.isPresent() : answer.equals(Optional.of("keep"));
        boolean sharesTableWithSource =
            table.selects(result)
                && sources.stream()
                    .filter(source -> !source.equals(result))
                    .anyMatch(table.isInputsPlaceholder() ? inputs::contains : table::selects);
        if (!answered
            && sharesTableWithSource
            && labels.stream().filter(table::selects).limit(2).count() > 1) {
          throw question(result, canSkip);
        }
      }
    });
  }

  private static MillraceException question(String result, boolean canSkip) {
    String keep = ShellWords.quoted(KeyPaths.name(result) + ":file=keep") + " (it is data)";
    return new MillraceException(
            ErrorCode.ANSWER_NEEDED,
            "%s: a query computed it from files of the same table, so their rows would count twice: move it to another folder, or %s"
                .formatted(
                    Text.printable(result),
                    canSkip ? Answers.skipAdvice(result) + " or " + keep : "add --answer " + keep))
        .with(ErrorInfo.REASON, "question");
  }
}
