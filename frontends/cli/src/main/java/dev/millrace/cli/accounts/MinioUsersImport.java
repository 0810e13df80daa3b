package dev.millrace.cli.accounts;

import dev.millrace.base.ErrorCode;
import dev.millrace.base.MillraceException;
import dev.millrace.cli.command.Arguments;
import dev.millrace.cli.command.Session;
import dev.millrace.cli.show.JsonFields;
import dev.millrace.cli.show.Printable;
import dev.millrace.client.operation.MinioUserOperations;
import dev.millrace.client.operation.MinioUserOperations.Imported;
import dev.millrace.client.operation.MinioUserOperations.MinioUser;
import dev.millrace.client.operation.MinioUserOperations.ServiceAccount;
import dev.millrace.client.operation.Operation;
import dev.millrace.imports.MinioArchive;
import dev.millrace.local.LocalErrors;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;

/// Runs `millrace import minio-users`, which reads an archive that was exported from a MinIO
/// server, and imports its policies, groups, users and service accounts. An entry that fails is
/// reported, and the import continues.
public final class MinioUsersImport {
  /// The errors that affect only one entry. Any other failure, such as a node being down, would
  /// affect every entry and so aborts the import.
  private static final Set<ErrorCode> PER_ENTRY_ERRORS =
      Set.of(
          ErrorCode.INVALID_ARGUMENT,
          ErrorCode.TOO_LARGE,
          ErrorCode.RECORD_EXISTS,
          ErrorCode.NO_SUCH_RECORD);

  private static final String GROUP = "group";
  private static final String USER = "user";
  private static final String SERVICE_ACCOUNT = "service account";

  private final Session session;

  /// The number of imported entries of each kind, such as [#USER].
  private final Map<String, Integer> counts = new HashMap<>();

  /// A message for each entry that has a different name in Millrace.
  private final List<String> renamed = new ArrayList<>();

  /// A message for each part of the archive that was left out, or works differently in Millrace.
  private final List<String> notCarriedOver = new ArrayList<>();

  private int failed;

  private MinioUsersImport(Session session) {
    this.session = session;
  }

  public static void run(Arguments arguments, Session session) {
    Path file = session.path(arguments.word(1));
    try {
      new MinioUsersImport(session).store(MinioArchive.read(file));
    } catch (IOException e) {
      throw LocalErrors.reading(file, e);
    }
  }

  private void store(MinioArchive archive) {
    // Find the access keys that an earlier import created but this archive lacks, so that the user
    // can revoke them. Start with all imported keys (key id to account name), and cross off each
    // one that the archive contains. A MinIO user's name is also its access key id.
    Map<String, String> keysNotInArchive =
        new TreeMap<>(session.call(MinioUserOperations.LIST_KEYS).accounts());
    notCarriedOver.addAll(archive.leftOut());
    archive
        .policies()
        .forEach(it -> importEntry("policy", it.name(), MinioUserOperations.POLICY, it));
    archive.groups().forEach(it -> importEntry(GROUP, it.name(), MinioUserOperations.GROUP, it));
    for (MinioUser user : archive.users()) {
      importEntry(USER, user.name(), MinioUserOperations.USER, user);
      keysNotInArchive.remove(user.name());
    }
    for (ServiceAccount key : archive.serviceAccounts()) {
      importEntry(SERVICE_ACCOUNT, key.accessKey(), MinioUserOperations.SERVICE_ACCOUNT, key);
      keysNotInArchive.remove(key.accessKey());
    }
    keysNotInArchive.forEach((id, account) ->
        fail(
            ErrorCode.RECORD_EXISTS,
            "key '%1$s': it was imported earlier, but is not in this archive: revoke it with 'millrace users revoke-key %2$s %1$s'"
                .formatted(id, account)));
    print();
    session.printNotice(
        "policies that apply to all buckets now also cover buckets that weren't imported from MinIO: run 'millrace access' to review who has access");
  }

  private <Q extends Record> void importEntry(
      String noun, String name, Operation<Q, Imported> operation, Q request) {
    String subject = noun + " '" + Printable.of(name) + "'";
    try {
      Imported result = session.call(operation, request);
      // `name()` is the account or group name in Millrace, or empty if nothing was stored. A
      // service account's `name` is a key id, so a different result there isn't a rename.
      result.name().ifPresent(_ -> counts.merge(noun, 1, Integer::sum));
      result
          .name()
          .filter(it -> !noun.equals(SERVICE_ACCOUNT) && !it.equals(name))
          .ifPresent(it -> renamed.add(subject + " is named '" + it + "' here"));
      result.differences().forEach(it -> notCarriedOver.add(subject + ": " + it));
    } catch (MillraceException e) {
      if (!PER_ENTRY_ERRORS.contains(e.code())) {
        throw e;
      }
      fail(e.code(), subject + ": " + e.getMessage());
    }
  }

  private void fail(ErrorCode code, String message) {
    failed++;
    session.report(code, message);
  }

  private void print() {
    int users = counts.getOrDefault(USER, 0);
    int groups = counts.getOrDefault(GROUP, 0);
    int keys = counts.getOrDefault(SERVICE_ACCOUNT, 0);
    List<String> lines = new ArrayList<>(renamed);
    if (!notCarriedOver.isEmpty()) {
      lines.add("not carried over:");
      notCarriedOver.forEach(it -> lines.add("  " + Printable.of(it)));
    }
    lines.add(
        "imported %s, %s and %s; %s failed"
            .formatted(
                Printable.count(users, USER),
                Printable.count(groups, GROUP),
                Printable.count(keys, SERVICE_ACCOUNT),
                failed));
    session.printResult(
        new JsonFields()
            .with("users", users)
            .with("groups", groups)
            .with("serviceAccounts", keys)
            .with("failed", failed)
            .with("renamed", renamed)
            .with("notCarriedOver", notCarriedOver),
        String.join("\n", lines));
  }
}
