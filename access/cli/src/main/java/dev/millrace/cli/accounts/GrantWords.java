package dev.millrace.cli.accounts;

import dev.millrace.base.MillraceException;
import dev.millrace.cli.command.ObjectName;
import dev.millrace.cli.command.UsageException;
import dev.millrace.cli.show.Printable;
import dev.millrace.client.access.Grant;
import dev.millrace.client.access.Right;
import dev.millrace.client.operation.AccountOperations.Rights;
import java.util.List;
import java.util.stream.Collectors;

/// Rights as people type and read them.
final class GrantWords {
  private GrantWords() {}

  /// Parses `ACTION NAME BUCKET[/PREFIX] [RIGHTS]`. Without rights, all are meant.
  static Rights parse(List<String> words) {
    ObjectName place = ObjectName.parse(words.get(2));
    try {
      return new Rights(
          words.get(1),
          place.bucket(),
          place.path(),
          Right.parseAll(words.size() > 3 ? words.get(3) : "all"));
    } catch (MillraceException e) {
      throw new UsageException(String.valueOf(e.getMessage()));
    }
  }

  static String show(List<Grant> grants) {
    return grants.isEmpty()
        ? "none"
        : grants.stream()
            .map(grant -> Printable.of(grant.place()) + " (" + Right.words(grant.rights()) + ")")
            .collect(Collectors.joining(", "));
  }
}
