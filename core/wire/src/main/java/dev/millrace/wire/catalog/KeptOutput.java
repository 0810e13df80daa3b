package dev.millrace.wire.catalog;

import static java.nio.charset.StandardCharsets.UTF_8;

import dev.millrace.base.ErrorCode;
import dev.millrace.base.ErrorInfo;
import dev.millrace.model.BucketName;
import dev.millrace.model.JobId;
import dev.millrace.model.JobState;
import dev.millrace.model.catalog.CatalogCommand;
import dev.millrace.model.catalog.CatalogQuery;
import dev.millrace.model.catalog.Page;
import dev.millrace.model.catalog.StoredRecord;
import dev.millrace.model.task.JobHistory;
import java.util.List;
import java.util.Optional;
import java.util.function.Function;
import java.util.stream.Stream;

/// The task results that a failed job keeps so that `retry --failed` needn't compute them again.
/// From data format 14 on, the catalog maintains one general record for each such job. Its key is
/// the job's id, and its value is the other three fields as UTF-8, separated by spaces.
///
/// @param bucket where the job would have stored its output
/// @param ownerId the id of the job's account, or empty if it has none
public record KeptOutput(JobId job, long sizeBytes, BucketName bucket, String ownerId) {
  public static final String KIND = "kept-output";

  /// Lists the kept output of all jobs, oldest job first.
  public static Stream<KeptOutput> all(
      Function<CatalogQuery.ListRecords, Page<StoredRecord>> catalog) {
    return CatalogQuery.ListRecords.all(catalog, KIND, "").map(KeptOutput::decode);
  }

  /// Returns the command that frees a failed job's kept output. The job stays failed.
  public static CatalogCommand.EndJob discard(JobId job) {
    return new CatalogCommand.EndJob(
        job,
        JobState.CANCELLED,
        "job " + job + ": it was cancelled: submit it again",
        /* failures= */ List.of(),
        /* keepTasks= */ false,
        JobHistory.NONE,
        Optional.of(ErrorInfo.of(ErrorCode.CANCELLED)));
  }

  public byte[] encode() {
    return (sizeBytes + " " + bucket + " " + ownerId).getBytes(UTF_8);
  }

  private static KeptOutput decode(StoredRecord record) {
    String[] fields = new String(record.value().toArray(), UTF_8).split(" ", 3);
    return new KeptOutput(
        JobId.parse(record.key()), Long.parseLong(fields[0]), new BucketName(fields[1]), fields[2]);
  }
}
