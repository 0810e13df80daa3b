package dev.millrace.wire.catalog;

import static dev.millrace.wire.catalog.ValueCodec.optional;

import dev.millrace.model.JobCounts;
import dev.millrace.model.JobFilter;
import dev.millrace.model.JobId;
import dev.millrace.model.catalog.CatalogQuery;
import dev.millrace.wire.proto.Answer;
import dev.millrace.wire.proto.JobCountsRow;
import dev.millrace.wire.proto.Query;
import java.util.Optional;

/// Encodes the queries that list or count jobs, and the job counts. All these queries share one
/// message type.
public final class JobListCodec {
  static final ResultEncoding<Optional<JobCounts>> COUNTS =
      new ResultEncoding<>(
          Answer.KindCase.JOBS,
          (answer, counts) -> {
            Answer.Jobs.Builder jobs = Answer.Jobs.newBuilder().setLast(true);
            counts.map(JobListCodec::message).ifPresent(jobs::setCounts);
            answer.setJobs(jobs);
          },
          answer ->
              optional(
                  answer.getJobs().hasCounts(),
                  answer.getJobs().getCounts(),
                  JobListCodec::fromProto));

  private JobListCodec() {}

  static Query.ListJobs.Builder page(Optional<JobId> before, int limit) {
    Query.ListJobs.Builder message = Query.ListJobs.newBuilder().setLimit(limit);
    before.ifPresent(job -> message.setBefore(ValueCodec.write(job.value())));
    return message;
  }

  static Query.ListJobs.Builder message(CatalogQuery.FindJobs find) {
    Query.ListJobs.Builder message = page(find.before(), find.limit());
    find.filter().owner().ifPresent(message::setOwner);
    return message.setUnfinished(find.filter().unfinished());
  }

  static Query.ListJobs.Builder message(CatalogQuery.CountJobs count) {
    Query.ListJobs.Builder message = page(Optional.empty(), 1);
    count.owner().ifPresent(message::setOwner);
    return message.setCounts(true);
  }

  static CatalogQuery<?> read(Query.ListJobs message) {
    Optional<JobId> before = optional(message.hasBefore(), message.getBefore(), ValueCodec::jobId);
    Optional<String> owner = optional(message.hasOwner(), message.getOwner());
    return switch (message.getWantedCase()) {
      case WANTED_NOT_SET -> new CatalogQuery.ListJobs(before, message.getLimit());
      case UNFINISHED ->
          new CatalogQuery.FindJobs(
              new JobFilter(owner, message.getUnfinished()), before, message.getLimit());
      case UNUSED -> new CatalogQuery.FindUnusedJobs(before, message.getLimit());
      case COUNTS -> new CatalogQuery.CountJobs(owner);
    };
  }

  /// Encodes job counts as a catalog row.
  public static byte[] write(JobCounts counts) {
    return message(counts).toByteArray();
  }

  /// Reads a row of counts.
  ///
  /// @throws dev.millrace.base.MillraceException CORRUPT_CATALOG
  public static JobCounts counts(byte[] row) {
    return fromProto(
        ValueCodec.parse(JobCountsRow.parser(), row, "the counts of jobs can't be read"));
  }

  private static JobCountsRow message(JobCounts counts) {
    return JobCountsRow.newBuilder()
        .setAccepted(counts.accepted())
        .setRunning(counts.running())
        .setSucceeded(counts.succeeded())
        .setFailed(counts.failed())
        .setCancelled(counts.cancelled())
        .build();
  }

  private static JobCounts fromProto(JobCountsRow row) {
    return new JobCounts(
        row.getAccepted(),
        row.getRunning(),
        row.getSucceeded(),
        row.getFailed(),
        row.getCancelled());
  }
}
