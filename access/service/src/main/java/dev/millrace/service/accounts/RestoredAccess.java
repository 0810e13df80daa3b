package dev.millrace.service.accounts;

import dev.millrace.model.catalog.CatalogCommand;
import dev.millrace.model.catalog.CatalogQuery;
import dev.millrace.model.catalog.Page;
import dev.millrace.model.catalog.RecordChange;
import dev.millrace.model.catalog.StoredRecord;
import dev.millrace.net.Catalog;
import dev.millrace.service.records.Records;
import dev.millrace.service.records.Row;
import dev.millrace.service.volunteers.VolunteerRecords;
import java.util.List;
import java.util.Optional;
import java.util.function.Function;
import java.util.stream.Stream;

/// Keeps a catalog that is restored, or put back, from reviving access that was revoked. It changes
/// this catalog before it replaces the one in use. Not thread-safe.
public final class RestoredAccess {
  /// The kind of record with the policy and the ACL of a bucket.
  public static final String BUCKET_ACCESS = "bucket-access";

  /// The kinds of record that let their holder in.
  private static final List<String> SECRETS =
      Stream.concat(
              Stream.of(
                  Credentials.KIND.name(),
                  AccessKeys.KIND.name(),
                  BUCKET_ACCESS,
                  "link",
                  "link-of-user",
                  "setup"),
              VolunteerRecords.ACCESS_KINDS.stream())
          .toList();

  private static final List<String> PEOPLE =
      List.of(Account.KIND.name(), Account.Name.KIND.name(), StoredGroup.KIND.name());

  /// So many of the largest records fit into one command.
  private static final int PAGE_RECORDS = RecordChange.COMMAND_BYTES / RecordChange.VALUE_BYTES;

  private final Catalog restored;

  public RestoredAccess(Catalog restored) {
    this.restored = restored;
  }

  /// Takes accounts, groups, credentials, links and the audit log from the catalog that is
  /// replaced. When that has no accounts, as after a rebuild, it knows of no revocation, and this
  /// is [#suspend].
  ///
  /// @param newest has every change that was acknowledged
  /// @return what a person has to know
  public Optional<String> takeFrom(Catalog newest) {
    if (!has(newest, Account.KIND.name()) && has(restored, Account.KIND.name())) {
      return suspend();
    }
    for (String kind : Stream.concat(SECRETS.stream(), PEOPLE.stream()).toList()) {
      change(restored, kind, record -> RecordChange.delete(kind, record.key()));
      copy(newest, kind);
    }
    copy(newest, "audit");
    return has(restored, Account.KIND.name())
        ? Optional.of("accounts, rights, tokens, links and the audit log stay as they were last")
        : Optional.empty();
  }

  /// Ends all credentials and links, and disables all accounts, because the last revocations are
  /// not known.
  ///
  /// @return what a person has to know
  public Optional<String> suspend() {
    boolean any = has(restored, Account.KIND.name()) || has(restored, "link");
    SECRETS.forEach(
        kind -> change(restored, kind, record -> RecordChange.delete(kind, record.key())));
    var records = new Records(restored);
    for (Row<Account> row : records.all(Account.KIND, "")) {
      Account account = row.value();
      records.change(
          Account.KIND.replace(row, account.with(account.role(), false, account.mayRunCommands())));
    }
    return any
        ? Optional.of(
            "the last changes to access may be missing, so all sessions, tokens and links have ended, and all"
                + " accounts are disabled: check them with 'millrace users ls', then run 'millrace users enable NAME'")
        : Optional.empty();
  }

  private void copy(Catalog from, String kind) {
    change(from, kind, record -> RecordChange.put(kind, record.key(), record.value()));
  }

  /// Makes one change to the restored catalog for each record of a kind in `source`.
  private void change(Catalog source, String kind, Function<StoredRecord, RecordChange> change) {
    Page<StoredRecord> page = page(source, kind, Optional.empty());
    while (!page.entries().isEmpty()) {
      restored.execute(
          new CatalogCommand.ChangeRecords(page.entries().stream().map(change).toList()));
      page = page(source, kind, Optional.of(page.entries().getLast().key()));
    }
  }

  private static boolean has(Catalog catalog, String kind) {
    return !page(catalog, kind, Optional.empty()).entries().isEmpty();
  }

  private static Page<StoredRecord> page(Catalog catalog, String kind, Optional<String> after) {
    return catalog.query(new CatalogQuery.ListRecords(kind, "", after, PAGE_RECORDS));
  }
}
