package dev.millrace.cli.accounts;

import dev.millrace.cli.command.ObjectName;
import dev.millrace.cli.command.Session;
import dev.millrace.cli.command.UsageException;
import dev.millrace.cli.show.JsonFields;
import dev.millrace.cli.show.Printable;
import dev.millrace.client.access.Grant;
import dev.millrace.client.access.Right;
import dev.millrace.client.operation.AccountOperations.Rights;
import dev.millrace.client.operation.MinioUserOperations;
import dev.millrace.client.operation.MinioUserOperations.Detach;
import dev.millrace.client.operation.PolicyOperations;
import dev.millrace.client.operation.PolicyOperations.Attach;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/// Parses and formats the permissions and policies in the `users` and `groups` commands, and runs
/// their `attach` and `detach` actions.
final class GrantArguments {
  private GrantArguments() {}

  /// Parses `ACTION NAME BUCKET[/PREFIX] [RIGHTS]`. If `RIGHTS` is omitted, it defaults to all
  /// permissions.
  static Rights parse(List<String> words) {
    ObjectName place = ObjectName.parse(words.get(2));
    String rights = words.size() > 3 ? words.get(3) : "all";
    return UsageException.parsing(
        () -> new Rights(words.get(1), place.bucket(), place.path(), Right.parseAll(rights)));
  }

  static String describe(List<Grant> grants, List<String> policies) {
    return grants.isEmpty() && policies.isEmpty()
        ? "none"
        : Stream.concat(
                grants.stream()
                    .map(grant -> grant.place() + " (" + Right.words(grant.rights()) + ")"),
                policies.stream().map(name -> "policy " + name))
            .map(Printable::of)
            .collect(Collectors.joining(", "));
  }

  /// Runs `attach NAME POLICY`. `group` is true if NAME is a group, and false for an account.
  static void attach(List<String> words, boolean group, Session session) {
    var request = new Attach(words.get(1), group, words.get(2));
    var _ = session.call(PolicyOperations.ATTACH, request);
    session.printResult(
        Map.of("attached", request.policy()),
        "gave the policy " + Printable.of(request.policy()) + " to " + request.name());
  }

  /// Runs `detach NAME POLICY`. `group` is true if NAME is a group, and false for an account.
  static void detach(List<String> words, boolean group, Session session) {
    var request = new Detach(words.get(1), group, words.get(2));
    var _ = session.call(MinioUserOperations.DETACH, request);
    RemainingAccess.afterRemoval(session)
        .printResult(
            new JsonFields().with("detached", request.policy()),
            "took the policy " + Printable.of(request.policy()) + " from " + request.name());
  }
}
