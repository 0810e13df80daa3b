package dev.millrace.cli.accounts;

import dev.millrace.base.ErrorCode;
import dev.millrace.base.MillraceException;
import dev.millrace.base.ShellWords;
import dev.millrace.cli.command.Session;
import dev.millrace.cli.show.JsonFields;
import dev.millrace.cli.show.Printable;
import dev.millrace.client.operation.AccessOperations;
import dev.millrace.client.operation.AccessOperations.AccessEntry;
import dev.millrace.client.operation.AccessOperations.ListAccess;
import dev.millrace.client.operation.AccountOperations.Rights;
import dev.millrace.client.operation.RecordJson;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Predicate;

/// After a command has revoked access, looks up the other grants that still give access, and adds
/// them to the command's output. After an account, a group, a member or a policy was removed, it
/// lists the bucket policies and ACLs of all buckets instead of one account's remaining grants.
///
/// @param request the query for existing access
/// @param matters selects the entries to show. It uses `remainsAfter(accounts)`, which accepts an
///   entry that isn't suspended, and either belongs to one of the accounts or is a bucket policy or
///   an ACL
record RemainingAccess(
    Session session, String heading, ListAccess request, Predicate<AccessEntry> matters) {
  private static final int SHOWN_ENTRIES = 20;

  /// Creates the lookup to use after permissions were revoked from `accounts` at one location. It
  /// selects two kinds of entries:
  ///
  /// - Grants that still give these accounts one of the revoked permissions, for example through a
  ///   group.
  /// - The location's bucket policies and ACLs, whichever permissions they grant, because the
  ///   accounts may have set them. These are recognized by having an `id`, which is present only if
  ///   `millrace access --end` can revoke the entry.
  static RemainingAccess afterRevoking(Rights revoked, List<String> accounts, Session session) {
    return new RemainingAccess(
        session,
        "the following access still applies:",
        new ListAccess(
            Optional.of(revoked.bucket() + "/" + revoked.prefix()), Optional.empty(), false),
        entry ->
            entry.remainsAfter(accounts)
                && (entry.id().isPresent()
                    || !Collections.disjoint(entry.rights(), revoked.rights())));
  }

  /// Creates the lookup to use after a group, a member or a policy was removed. It selects all
  /// bucket policies and ACLs. The affected account may have set some of them, and they don't
  /// record who did.
  static RemainingAccess afterRemoval(Session session) {
    return new RemainingAccess(
        session,
        "these policies and ACLs remain in effect, regardless of who set them:",
        new ListAccess(Optional.empty(), Optional.empty(), true),
        entry -> entry.remainsAfter(List.of()));
  }

  /// Prints the command's result and the remaining access. The change has already been made, so a
  /// failed lookup is only a warning. The command fails if a policy that is attached to an account
  /// or group (`entry.policy()`) still grants a revoked permission.
  void printResult(JsonFields fields, String text) {
    List<String> lines = new ArrayList<>(List.of(text));
    Set<String> policies = new TreeSet<>();
    try {
      List<AccessEntry> entries =
          session.call(AccessOperations.LIST, request).entries().stream().filter(matters).toList();
      entries.forEach(entry -> entry.policy().ifPresent(policies::add));
      fields.with("remaining", entries.stream().map(RecordJson::fields).toList());
      if (!entries.isEmpty()) {
        lines.add(heading);
      }
      entries.stream().limit(SHOWN_ENTRIES).forEach(entry -> describe(entry, lines));
      if (entries.size() > SHOWN_ENTRIES) {
        lines.add(
            "  and "
                + (entries.size() - SHOWN_ENTRIES)
                + " more: run 'millrace access' to list them");
      }
    } catch (MillraceException e) {
      session.printNotice("other access may remain, see 'millrace access': " + e.getMessage());
    }
    session.printResult(fields, String.join("\n", lines));
    for (String policy : policies) {
      session.report(
          ErrorCode.PRECONDITION_FAILED,
          "permissions: the policy '%s' still grants some of them: edit it with 'millrace policies set', or detach it with 'users detach' or 'groups detach'"
              .formatted(Printable.of(policy)));
    }
  }

  private static void describe(AccessEntry entry, List<String> lines) {
    lines.add("  " + AccessCommand.describeEntry(entry));
    String place = ShellWords.quoted(entry.place());
    entry
        .id()
        .ifPresent(id -> lines.add("    to revoke it: millrace access " + place + " --end " + id));
  }
}
