package dev.millrace.service.accounts;

import dev.millrace.base.Bytes;
import dev.millrace.base.ErrorCode;
import dev.millrace.base.MillraceException;
import dev.millrace.base.Text;
import dev.millrace.client.access.Caller;
import dev.millrace.client.operation.AccessKeyOperations;
import dev.millrace.client.operation.AccessKeyOperations.AccessKey;
import dev.millrace.client.operation.AccessKeyOperations.CreateKey;
import dev.millrace.client.operation.AccessKeyOperations.IssuedAccessKey;
import dev.millrace.client.operation.AccessKeyOperations.RevokeKey;
import dev.millrace.client.s3.S3Access;
import dev.millrace.model.WrappedKey;
import dev.millrace.model.catalog.RecordChange;
import dev.millrace.service.records.Exports;
import dev.millrace.service.records.Handlers;
import dev.millrace.service.records.Kind;
import dev.millrace.service.records.Records;
import dev.millrace.service.records.Row;
import java.util.Comparator;
import java.util.HexFormat;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.function.Supplier;
import java.util.regex.Pattern;

/// The access keys for S3. A signature can only be verified with the secret itself, so the secret
/// is stored wrapped by the master key. It is the first 160 bits of a data key, in hexadecimal
/// digits. Thread-safe.
final class AccessKeys {
  private static final int MOST_KEYS = 100;
  private static final int ID_BYTES = 9;
  private static final int SECRET_BYTES = 20;
  private static final int LABEL_CHARS = 200;
  private static final Pattern ID = Pattern.compile("MR[0-9A-F]{18}");

  /// A key as it is stored, under its id.
  ///
  /// @param wrapped in hexadecimal digits
  record Stored(
      String account,
      String user,
      String label,
      long createdMillis,
      int masterKey,
      String wrapped) {}

  static final Kind<Stored> KIND = new Kind<>("access-key", Stored.class, Kind.Access.GRANTS);

  private final Accounts.Parts parts;
  private final Records records;
  private final Directory directory;

  AccessKeys(Accounts.Parts parts, Directory directory) {
    this.parts = parts;
    this.records = parts.records();
    this.directory = directory;
  }

  /// @param endpoint the URL of the S3 endpoint
  void addTo(Handlers handlers, Exports exports, Supplier<String> endpoint) {
    handlers.add(
        AccessKeyOperations.LIST,
        (caller, request) ->
            new AccessKeyOperations.AccessKeys(
                of(records, named(caller, request.user()).value()).stream()
                    .map(AccessKeys::view)
                    .toList(),
                endpoint.get()));
    handlers.add(
        AccessKeyOperations.CREATE, (caller, request) -> create(caller, request, endpoint.get()));
    handlers.addAction(AccessKeyOperations.REVOKE, this::revoke);
    exports.add("access-keys", KIND, AccessKey.class, row -> List.of(view(row)));
  }

  /// As [S3Access#key], without an address.
  S3Access.Key find(String id) {
    return Optional.of(id)
        .filter(ID.asMatchPredicate())
        .flatMap(key -> records.get(KIND, key))
        .map(Row::value)
        .flatMap(key ->
            directory
                .caller(key.account(), id)
                .map(caller -> new S3Access.Key(caller, secret(key))))
        .orElseThrow(() ->
            new MillraceException(
                ErrorCode.UNAUTHENTICATED,
                "access key: it is unknown or revoked, or its account is disabled: make one with 'millrace users key NAME'"));
  }

  /// The changes that end the keys of an account.
  static List<RecordChange> endAll(Records records, Account account) {
    return of(records, account).stream().map(row -> KIND.delete(row.key())).toList();
  }

  private IssuedAccessKey create(Caller caller, CreateKey request, String endpoint) {
    return Records.retrying(() -> {
      Row<Account> row = named(caller, request.user());
      Account account = row.value();
      if (of(records, account).size() >= MOST_KEYS) {
        throw new MillraceException(
            ErrorCode.TOO_LARGE,
            "account '"
                + account.name()
                + "': it has "
                + MOST_KEYS
                + " access keys: revoke one first");
      }
      byte[] random = new byte[ID_BYTES];
      parts.random().nextBytes(random);
      String id = "MR" + Text.hex(random).toUpperCase(Locale.ROOT);
      WrappedKey secret = parts.keys().newDataKey();
      var key =
          new Stored(
              account.id(),
              account.name(),
              Text.printable(request.label(), LABEL_CHARS),
              parts.clock().currentMillis(),
              secret.masterKeyNumber(),
              Text.hex(secret.wrapped().toArray()));
      records.change(
          Account.KIND.replace(row, account),
          KIND.create(id, key),
          parts.audit().entry(caller, "create-access-key", account.name() + " " + id));
      return new IssuedAccessKey(id, secret(key), endpoint, account.name());
    });
  }

  private void revoke(Caller caller, RevokeKey request) {
    Account account = named(caller, request.user()).value();
    String id = request.accessKey();
    if (of(records, account).stream().noneMatch(row -> row.key().equals(id))) {
      throw new MillraceException(
          ErrorCode.NO_SUCH_RECORD,
          "access key '"
              + Text.printable(id)
              + "': no such key: 'millrace users keys "
              + account.name()
              + "' lists them");
    }
    records.change(
        KIND.delete(id),
        parts.audit().entry(caller, "revoke-access-key", account.name() + " " + id));
  }

  private Row<Account> named(Caller caller, Optional<String> user) {
    return directory.named(caller, user, "access keys");
  }

  private String secret(Stored key) {
    var wrapped =
        new WrappedKey(key.masterKey(), Bytes.copyOf(HexFormat.of().parseHex(key.wrapped())));
    return HexFormat.of()
        .formatHex(parts.keys().unwrap(wrapped).reveal().toArray(), 0, SECRET_BYTES);
  }

  /// Newest first.
  private static List<Row<Stored>> of(Records records, Account account) {
    return records.all(KIND, "").stream()
        .filter(row -> row.value().account().equals(account.id()))
        .sorted(Comparator.comparingLong(row -> -row.value().createdMillis()))
        .toList();
  }

  private static AccessKey view(Row<Stored> row) {
    return new AccessKey(
        row.key(), row.value().user(), row.value().label(), row.value().createdMillis());
  }
}
