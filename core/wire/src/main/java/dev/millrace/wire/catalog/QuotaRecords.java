package dev.millrace.wire.catalog;

import static dev.millrace.wire.catalog.ValueCodec.optional;

import com.google.protobuf.Parser;
import dev.millrace.base.Bytes;
import dev.millrace.model.catalog.CatalogQuery.GetRecord;
import dev.millrace.model.catalog.RecordChange;
import dev.millrace.model.catalog.StoredRecord;
import dev.millrace.model.quota.Quota;
import dev.millrace.model.quota.QuotaScope;
import dev.millrace.model.quota.StorageUse;
import dev.millrace.wire.proto.QuotaRow;
import dev.millrace.wire.proto.SlotsRow;
import dev.millrace.wire.proto.UsageRow;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.function.Function;
import java.util.function.UnaryOperator;

/// Reads and writes the catalog's key-value records that store quotas and usage, from data format 9
/// on. The catalog uses them itself, so their values are `catalog.proto` messages rather than JSON.
/// None of them grants access.
///
/// | kind | key | value | written by |
/// |---|---|---|---|
/// | `usage` | a [QuotaScope] | `UsageRow` | the catalog |
/// | `usage-cursor` | empty | progress of the initial count; empty when done | the catalog |
/// | `usage-cursor` | `indexes` | the same for the indexes of format 14 | the catalog |
/// | `quota` | a [QuotaScope] | `QuotaRow` | gateways |
/// | `job-slots` | the id of an account | `SlotsRow` | gateways |
///
/// The initial count adds up the versions that were stored before usage was tracked.
///
/// @param reader reads one record
public record QuotaRecords(Function<GetRecord, Optional<StoredRecord>> reader) {
  public static final String USAGE = "usage";
  public static final String CURSOR = "usage-cursor";
  public static final String INDEXES = "indexes";
  public static final String QUOTA = "quota";
  private static final String SLOTS = "job-slots";

  /// Returns how far the catalog has got in counting the usage of versions that predate usage
  /// tracking. The cursor has a length of 0 once the count is complete. The `Optional` is empty
  /// before data format 9.
  public Optional<Bytes> cursor() {
    return value(CURSOR, "");
  }

  /// Whether the usage totals cover all versions, including those that predate usage tracking.
  public boolean isCountComplete() {
    return cursor().filter(cursor -> cursor.length() == 0).isPresent();
  }

  /// Like [#cursor], for the indexes of shared content and of folders. It is absent before data
  /// format 14.
  public Optional<Bytes> indexCursor() {
    return value(CURSOR, INDEXES);
  }

  /// Whether versions from before data format 14 are still waiting to be indexed.
  public boolean isIndexing() {
    return indexCursor().filter(cursor -> cursor.length() > 0).isPresent();
  }

  public StorageUse use(QuotaScope scope) {
    return value(USAGE, scope.key()).map(QuotaRecords::readUse).orElse(StorageUse.NONE);
  }

  public Quota quota(QuotaScope scope) {
    return value(QUOTA, scope.key()).map(QuotaRecords::readQuota).orElse(Quota.NONE);
  }

  /// The maximum number of an account's tasks that may run at once.
  public Optional<Integer> slots(String account) {
    return value(SLOTS, account).map(value -> parse(SlotsRow.parser(), value).getSlots());
  }

  /// Returns a change to a quota that succeeds only if the quota hasn't been changed concurrently.
  public RecordChange change(QuotaScope scope, UnaryOperator<Quota> change) {
    Optional<StoredRecord> stored = reader.apply(new GetRecord(QUOTA, scope.key()));
    Quota next = change.apply(stored.map(it -> readQuota(it.value())).orElse(Quota.NONE));
    var row =
        QuotaRow.newBuilder().setAccountId(next.accountId()).setAccountName(next.accountName());
    next.bytes().ifPresent(row::setSizeBytes);
    next.files().ifPresent(row::setFiles);
    return RecordChange.put(QUOTA, scope.key(), Bytes.copyOf(row.build().toByteArray()))
        .expecting(stored.map(StoredRecord::revision).orElse(0L));
  }

  /// Returns an unconditional change that limits how many of an account's tasks may run at once, or
  /// removes the limit if `slots` is empty.
  public static RecordChange setSlots(String account, Optional<Integer> slots) {
    return new RecordChange(
        SLOTS,
        account,
        OptionalLong.empty(),
        slots.map(maxSlots ->
            Bytes.copyOf(SlotsRow.newBuilder().setSlots(maxSlots).build().toByteArray())),
        0);
  }

  /// Returns the changes that delete an account's limits when the account is removed.
  public static List<RecordChange> forget(String account) {
    return List.of(
        RecordChange.delete(QUOTA, QuotaScope.ofAccount(account).key()),
        setSlots(account, Optional.empty()));
  }

  public static Quota readQuota(Bytes value) {
    QuotaRow row = parse(QuotaRow.parser(), value);
    return new Quota(
        optional(row.hasSizeBytes(), row.getSizeBytes()),
        optional(row.hasFiles(), row.getFiles()),
        row.getAccountId(),
        row.getAccountName());
  }

  public static StorageUse readUse(Bytes value) {
    UsageRow row = parse(UsageRow.parser(), value);
    return new StorageUse(
        row.getSizeBytes(),
        row.getFiles(),
        row.getCurrentBytes(),
        row.getCurrentFiles(),
        row.getUploadBytes());
  }

  public static byte[] write(StorageUse use) {
    return UsageRow.newBuilder()
        .setSizeBytes(use.bytes())
        .setFiles(use.files())
        .setCurrentBytes(use.currentBytes())
        .setCurrentFiles(use.currentFiles())
        .setUploadBytes(use.uploadBytes())
        .build()
        .toByteArray();
  }

  private Optional<Bytes> value(String kind, String key) {
    return reader.apply(new GetRecord(kind, key)).map(StoredRecord::value);
  }

  private static <T> T parse(Parser<T> parser, Bytes value) {
    return ValueCodec.parse(parser, value.toArray(), "a record of a quota can't be read");
  }
}
