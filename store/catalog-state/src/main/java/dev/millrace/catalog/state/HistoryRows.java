package dev.millrace.catalog.state;

import static java.nio.charset.StandardCharsets.UTF_8;

import dev.millrace.model.JobId;
import dev.millrace.model.catalog.CatalogQuery;
import dev.millrace.model.task.JobHistory;
import dev.millrace.model.task.TaskAttempt;
import dev.millrace.wire.catalog.HistoryCodec;
import java.util.ArrayList;
import java.util.List;

/// Stores each job's history of task attempts in [Table#META]. The row whose key is `history/`
/// followed by the bitwise complement of the job id holds the totals per node. The same key
/// followed by an index holds one attempt.
final class HistoryRows {
  private static final byte[] PREFIX = "history/".getBytes(UTF_8);

  private HistoryRows() {}

  /// Replaces a job's totals, and adds or replaces the attempts in `change`. Each row is encoded as
  /// a `JobHistory` that contains only that row's part.
  static void put(Overlay tables, JobId job, JobHistory change) {
    tables.put(
        Table.META,
        key(job),
        HistoryCodec.write(new JobHistory(List.of(), change.nodes(), change.usage())));
    for (TaskAttempt attempt : change.attempts()) {
      tables.put(
          Table.META,
          key(job, attempt.index()),
          HistoryCodec.write(new JobHistory(List.of(attempt), List.of())));
    }
  }

  static JobHistory page(CatalogView view, CatalogQuery.GetHistory query) {
    byte[] prefix = key(query.id());
    byte[] sums = view.get(Table.META, prefix);
    if (sums == null) {
      return JobHistory.NONE;
    }
    List<TaskAttempt> attempts = new ArrayList<>();
    try (CatalogView.RowCursor rows = view.range(Table.META, prefix)) {
      for (rows.seek(key(query.id(), query.from()));
          attempts.size() < JobHistory.PAGE_ATTEMPTS && rows.valid();
          rows.next()) {
        attempts.addAll(HistoryCodec.read(rows.value()).attempts());
      }
    }
    JobHistory totals = HistoryCodec.read(sums);
    return new JobHistory(attempts, totals.nodes(), totals.usage());
  }

  static void remove(Overlay tables, JobId job) {
    List<byte[]> keys = new ArrayList<>();
    tables.forEach(Table.META, key(job), row -> keys.add(row.key()));
    keys.forEach(key -> tables.remove(Table.META, key));
  }

  private static byte[] key(JobId job) {
    return Keys.join(PREFIX, Keys.job(job));
  }

  private static byte[] key(JobId job, int index) {
    return Keys.join(PREFIX, Keys.ofJob(job, index));
  }
}
