package dev.millrace.cli.accounts;

import dev.millrace.cli.command.Arguments;
import dev.millrace.cli.command.Passwords;
import dev.millrace.cli.command.Session;
import dev.millrace.cli.command.UsageException;
import dev.millrace.cli.show.JsonFields;
import dev.millrace.cli.show.Table;
import dev.millrace.client.access.KeyLimit;
import dev.millrace.client.operation.AccessKeyOperations;
import dev.millrace.client.operation.AccessKeyOperations.ChosenKey;
import dev.millrace.client.operation.AccessKeyOperations.CreateKey;
import dev.millrace.client.operation.AccessKeyOperations.IssuedAccessKey;
import dev.millrace.client.operation.AccessKeyOperations.RevokeKey;
import dev.millrace.client.operation.AccountOperations.OfUser;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;

/// The actions of `millrace users` that manage S3 access keys.
final class AccessKeyActions {
  private AccessKeyActions() {}

  /// Creates an access key, and prints it as the environment variables that most S3 tools read.
  static void create(String user, Arguments arguments, Session session) {
    var request =
        new CreateKey(
            Optional.of(user),
            arguments.value("--label").orElse(""),
            lifetimeMillis(arguments),
            keyLimit(arguments),
            Optional.empty());
    Optional<String> chosenKeyId = arguments.value("--access-key");
    if (chosenKeyId.isPresent() != arguments.flag("--secret-stdin")) {
      throw new UsageException(
          "--access-key and --secret-stdin must be used together: specify both");
    }
    IssuedAccessKey key =
        chosenKeyId
            .map(id -> new ChosenKey(id, Passwords.firstLine(session.terminal().in()), request))
            .map(it -> session.call(AccessKeyOperations.CREATE_CHOSEN, it))
            .orElseGet(() -> session.call(AccessKeyOperations.CREATE, request));
    session.printResult(
        key,
        "AWS_ACCESS_KEY_ID=%s\nAWS_SECRET_ACCESS_KEY=%s\nAWS_ENDPOINT_URL=%s"
            .formatted(key.accessKey(), key.secretKey(), key.endpoint()));
    session.hint("the secret key is shown only once");
  }

  /// Parses `--expires`, if it is given.
  static Optional<Long> lifetimeMillis(Arguments arguments) {
    return arguments.duration("--expires", "12h or 90d").map(Duration::toMillis);
  }

  /// Parses `--only` and `--rights`, which restrict a key to some locations and permissions.
  static Optional<KeyLimit> keyLimit(Arguments arguments) {
    return UsageException.parsing(
        () -> KeyLimit.parse(arguments.value("--only"), arguments.value("--rights")));
  }

  /// Lists access keys. Keys that were revoked when the store was restored from a backup (`ended`)
  /// are listed separately. The JSON for a single account omits them, because programs that read it
  /// assume that every entry is valid.
  ///
  /// @param user the account, or empty for all accounts
  static void list(Optional<String> user, Session session) {
    AccessKeyOperations.AccessKeys found =
        user.isPresent()
            ? session.call(AccessKeyOperations.LIST, new OfUser(user))
            : session.call(AccessKeyOperations.LIST_ALL);
    if (!session.json()) {
      print(found.keys(), "ACCESS KEY", user.isEmpty(), session);
      if (!found.ended().isEmpty()) {
        session.line("");
        print(found.ended(), "ENDED BY A RESTORE", user.isEmpty(), session);
        session.printNotice(
            "create a replacement with 'millrace users key NAME', adding --access-key ID --secret-stdin to keep the credentials that your programs already use. To remove a revoked key from this list, run 'millrace users revoke-key NAME ID'");
      }
      return;
    }
    List<AccessKeyOperations.AccessKey> ended = user.isEmpty() ? found.ended() : List.of();
    session.printJson(
        Stream.concat(found.keys().stream(), ended.stream()),
        key -> JsonFields.of(key).with("ended", ended.contains(key)));
  }

  private static void print(
      List<AccessKeyOperations.AccessKey> keys,
      String title,
      boolean withAccount,
      Session session) {
    int skippedColumns = withAccount ? 0 : 1;
    var table =
        new Table(
            Stream.of("ACCOUNT", title, "CREATED", "EXPIRES", "LIMIT", "LABEL")
                .skip(skippedColumns)
                .toArray(String[]::new));
    keys.forEach(key ->
        table.row(
            Stream.of(
                    key.user(),
                    key.accessKey(),
                    session.time(key.createdMillis()),
                    key.expiresMillis().map(session::time).orElse("never"),
                    key.limitText(),
                    key.label())
                .skip(skippedColumns)
                .toArray()));
    table.print(session.out());
  }

  static void revoke(String user, String id, Session session) {
    var _ = session.call(AccessKeyOperations.REVOKE, new RevokeKey(Optional.of(user), id));
    session.printResult(Map.of("revoked", id), "revoked " + id);
  }
}
