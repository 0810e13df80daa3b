package dev.millrace.client.operation;

import static dev.millrace.client.access.Permission.ADMINISTRATOR;

import java.util.List;
import java.util.Map;
import java.util.Optional;

/// The audit log, and the export of records.
public final class AuditOperations {
  /// Something that a caller did.
  ///
  /// @param action in lower case with hyphens: `sign-in`, `download`
  /// @param subject what it was done to
  /// @param count how often the same was done within about a second
  public record AuditEntry(
      long timeMillis, String user, String address, String action, String subject, int count) {}

  /// Selects entries.
  ///
  /// @param after [AuditPage#next] of the page before
  /// @param limit a page ends soon after so many entries; 0 for 1,000
  public record ReadAudit(
      Optional<String> user, Optional<Long> sinceMillis, Optional<String> after, int limit) {}

  /// Entries, newest first. A page can be empty although more follow.
  public record AuditPage(List<AuditEntry> entries, Optional<String> next) {}

  public record PruneAudit(long beforeMillis) {}

  public record Pruned(long entries) {}

  /// Selects the records of a kind.
  ///
  /// @param after [Rows#next] of the page before
  public record Export(String kind, Optional<String> after) {}

  /// A page of records.
  ///
  /// @param columns the names of all fields that a row can have
  public record Rows(List<String> columns, List<Map<String, Object>> rows, Optional<String> next) {}

  public static final Operation<ReadAudit, AuditPage> READ_AUDIT =
      Operation.of(
          "read-audit",
          "GET /audit",
          ADMINISTRATOR,
          ReadAudit.class,
          AuditPage.class,
          "Reads the audit log");
  public static final Operation<PruneAudit, Pruned> PRUNE_AUDIT =
      Operation.of(
          "prune-audit",
          "DELETE /audit",
          ADMINISTRATOR,
          PruneAudit.class,
          Pruned.class,
          "Deletes the entries of the audit log that are older than a time");
  public static final Operation<Export, Rows> EXPORT_RECORDS =
      Operation.of(
          "export-records",
          "GET /records/{kind}",
          ADMINISTRATOR,
          Export.class,
          Rows.class,
          "Exports the records of a kind, without secrets");

  static final List<Operation<?, ?>> ALL = List.of(READ_AUDIT, PRUNE_AUDIT, EXPORT_RECORDS);

  private AuditOperations() {}
}
