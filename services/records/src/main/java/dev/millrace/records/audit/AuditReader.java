package dev.millrace.records.audit;

import dev.millrace.base.Limits;
import dev.millrace.client.operation.AuditOperations;
import dev.millrace.client.operation.AuditOperations.AuditEntry;
import dev.millrace.client.operation.AuditOperations.AuditPage;
import dev.millrace.client.operation.AuditOperations.ReadAudit;
import dev.millrace.client.operation.RecordJson;
import dev.millrace.model.BucketName;
import dev.millrace.records.Exports;
import dev.millrace.records.Handlers;
import dev.millrace.records.Records;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;

/// The operations that read and verify the audit log. Thread-safe.
public final class AuditReader {

  /// The maximum number of times that one request fetches more of the log. This bounds a search
  /// that matches few entries, such as one for a user who is rarely active.
  private static final int MAX_PAGES_PER_REQUEST = 40;

  private final Records records;
  private final Audit audit;
  private final AuditLog log;

  /// The `FileAuditFilter` of the last search by file, which is cached for that search's further
  /// pages.
  private volatile Optional<FileAuditFilter> lastTrace = Optional.empty();

  public AuditReader(Records records, Audit audit) {
    this.records = records;
    this.audit = audit;
    this.log = new AuditLog(records, audit);
  }

  public void addTo(Handlers handlers, Exports exports) {
    handlers.add(AuditOperations.READ_AUDIT, (_, request) -> read(request));
    handlers.add(
        AuditOperations.VERIFY_AUDIT,
        (_, request) -> {
          audit.flush();
          return new ChainCheck(records, request.head()).run();
        });
    exports.add("audit", this::export);
  }

  private AuditOperations.Rows export(Optional<String> after) {
    AuditPage page = read(new ReadAudit(Optional.empty(), Optional.empty(), after, 0));
    return new AuditOperations.Rows(
        RecordJson.fieldNames(AuditEntry.class),
        page.entries().stream().map(RecordJson::fields).toList(),
        page.next());
  }

  /// Returns one page of matching entries. The log is read backward in time, in *parts*, each of
  /// which is a group of entries that are stored together. A cursor can point only between parts,
  /// so a page may exceed the requested limit. A page may also be empty and yet have a cursor for
  /// the next one. A limit of 0 asks for the largest page.
  private AuditPage read(ReadAudit request) {
    int limit =
        request.limit() > 0 ? Math.min(request.limit(), Limits.PAGE_ENTRIES) : Limits.PAGE_ENTRIES;
    long since = request.sinceMillis().orElse(0L);
    long until = request.untilMillis().orElse(Long.MAX_VALUE);
    String cursor = request.after().orElseGet(log::startCursor);
    Optional<FileAuditFilter> auditFilter =
        request.file().map(file -> trace(file, request.after().isPresent()));
    List<AuditEntry> found = new ArrayList<>();
    for (int step = 0; step < MAX_PAGES_PER_REQUEST; step++) {
      List<AuditLog.Part> parts = log.partsAfter(cursor);
      if (parts.isEmpty()) {
        return page(found, Optional.empty());
      }
      for (AuditLog.Part part : parts) {
        if (part.newestMillis() < since) {
          return page(found, Optional.empty());
        }
        if (found.size() >= limit) {
          return page(found, Optional.of(cursor));
        }
        part.entries().stream()
            .filter(entry -> since <= entry.timeMillis() && entry.timeMillis() < until)
            .filter(entry -> request.user().map(entry.user()::equals).orElse(true))
            .flatMap(entry ->
                auditFilter.map(it -> it.select(entry)).orElse(Optional.of(entry)).stream())
            .forEach(found::add);
        cursor = part.cursor();
      }
    }
    return page(found, Optional.of(cursor));
  }

  /// Returns the filter that follows a file or folder through the log. A name without a slash means
  /// a whole bucket.
  ///
  /// @param continued whether the request asks for a further page of a search, and so may reuse the
  ///   cached filter
  private FileAuditFilter trace(String asked, boolean continued) {
    String file = asked.replaceFirst("^(mr|s3)://", "").replaceFirst("^[^/]*$", "$0/");
    var _ = new BucketName(file.split("/", 2)[0]);
    FileAuditFilter auditFilter =
        lastTrace
            .filter(it -> continued && it.file().equals(file))
            .orElseGet(() -> FileAuditFilter.of(file, log, records.versions()));
    lastTrace = Optional.of(auditFilter);
    return auditFilter;
  }

  private static AuditPage page(List<AuditEntry> found, Optional<String> next) {
    found.sort(Comparator.comparingLong(AuditEntry::timeMillis).reversed());
    return new AuditPage(found, next);
  }
}
