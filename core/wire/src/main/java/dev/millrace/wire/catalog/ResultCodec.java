package dev.millrace.wire.catalog;

import dev.millrace.base.ErrorCode;
import dev.millrace.base.MillraceException;
import dev.millrace.model.catalog.CatalogCommand;
import dev.millrace.model.catalog.CatalogQuery;
import dev.millrace.model.catalog.IfReplaceable;
import dev.millrace.model.catalog.ObjectCommand;
import dev.millrace.model.catalog.PublishStep;
import dev.millrace.wire.proto.Answer;

/// Converts the results of catalog commands and queries to and from protobuf `Answer` messages.
public final class ResultCodec {
  private ResultCodec() {}

  public static <R> Answer write(CatalogCommand<R> command, R result) {
    return encoding(command).write(result);
  }

  public static <R> Answer write(CatalogQuery<R> query, R result) {
    return encoding(query).write(result);
  }

  /// Encodes the response for a failed command or query. It omits the cause, which is in this
  /// node's log.
  public static Answer write(MillraceException failure) {
    return Answer.newBuilder()
        .setFailure(
            Answer.Failure.newBuilder()
                .setCode(failure.code().number())
                .setMessage(String.valueOf(failure.getMessage()))
                .putAllDetails(failure.info().details()))
        .build();
  }

  /// Decodes a command's result.
  ///
  /// @throws MillraceException CORRUPT_CATALOG if the response is unreadable, is a failure or has
  ///   the wrong type, or HOME_VERSION if a newer release wrote it
  public static <R> R read(CatalogCommand<R> command, Answer answer) {
    return encoding(command).read(answer);
  }

  /// The result of the query. Throws the same failures as for a command.
  public static <R> R read(CatalogQuery<R> query, Answer answer) {
    return encoding(query).read(answer);
  }

  /// Converts a failure response into an exception.
  public static MillraceException failure(Answer.Failure failure) {
    return new MillraceException(ErrorCode.ofNumber(failure.getCode()), failure.getMessage())
        .withDetails(failure.getDetailsMap());
  }

  /// Returns the encoding for a command's result type. A command that wraps another one has the
  /// result of the wrapped command. `DONE` is for commands that only report success.
  @SuppressWarnings("unchecked") // each case returns the encoding for its command's result type
  private static <R> ResultEncoding<R> encoding(CatalogCommand<R> command) {
    return (ResultEncoding<R>)
        switch (command) {
          case CatalogCommand.CreateBucket _, CatalogCommand.SetBucketPolicy _ ->
              ResultEncoding.BUCKET;
          case CatalogCommand.CommitVersion _,
              CatalogCommand.CopyVersion _,
              CatalogCommand.ImportVersion _,
              CatalogCommand.PublishJob _ ->
              ResultEncoding.STORED;
          case CatalogCommand.Fenced<R> fenced -> encoding(fenced.command());
          case CatalogCommand.WithRecords<R> with -> encoding(with.command());
          case IfReplaceable<R> guarded -> encoding(guarded.command());
          case CatalogCommand.IfCurrent<R> condition -> encoding(condition.command());
          case ObjectCommand<R> object -> ObjectCommandCodec.encoding(object);
          case CatalogCommand.AddDeleteMarker _ -> ResultEncoding.MARKER;
          case CatalogCommand.CreateVolume _ -> ResultEncoding.VOLUME;
          case CatalogCommand.RewrapKeys _ -> ResultEncoding.COUNT;
          case CatalogCommand.CondemnChunks _ -> ResultEncoding.CHUNK_SET;
          case CatalogCommand.AcceptJob _,
              CatalogCommand.PublishFiles _,
              PublishStep _,
              CatalogCommand.EndJob _,
              CatalogCommand.RetryJob _ ->
              ResultEncoding.JOB;
          case CatalogCommand.ReuseResult _ -> ResultEncoding.JOB.optional();
          case CatalogCommand.DeleteBucket _,
              CatalogCommand.DestroyVersion _,
              CatalogCommand.SealVolume _,
              CatalogCommand.ChangeVolume _,
              CatalogCommand.ForgetChunks _,
              CatalogCommand.ReplaceChunks _,
              CatalogCommand.SetRegistry _,
              CatalogCommand.RecordTasks _,
              CatalogCommand.SetLease _,
              CatalogCommand.ChangeRecords _,
              CatalogCommand.ForgetJob _,
              CatalogCommand.RedactJob _,
              CatalogCommand.RestoreJob _,
              CatalogCommand.ReplaceOutputs _,
              CatalogCommand.IndexJobs _,
              CatalogCommand.CountUsage _,
              CatalogCommand.RequireFormat _,
              CatalogCommand.Touch _ ->
              ResultEncoding.DONE;
        };
  }

  @SuppressWarnings("unchecked") // each case returns the encoding for its query's result type
  private static <R> ResultEncoding<R> encoding(CatalogQuery<R> query) {
    return (ResultEncoding<R>)
        switch (query) {
          case CatalogQuery.GetBucket _ -> ResultEncoding.BUCKET;
          case CatalogQuery.ListBuckets _ -> ResultEncoding.BUCKETS;
          case CatalogQuery.GetVersion _ -> ResultEncoding.VERSION;
          case CatalogQuery.LocateVersion _ -> ResultEncoding.LOCATED;
          case CatalogQuery.ListObjects _ -> ResultEncoding.LISTING;
          case CatalogQuery.GetVolume _ -> ResultEncoding.VOLUME.optional();
          case CatalogQuery.ListVolumes _ -> ResultEncoding.VOLUMES;
          case CatalogQuery.ListGarbage _, CatalogQuery.ListChunks _ -> ResultEncoding.CHUNKS;
          case CatalogQuery.KnownChunks _ -> ResultEncoding.CHUNK_SET;
          case CatalogQuery.ListLeases _ -> LeaseCodec.listForm();
          case CatalogQuery.GetRegistry _ -> ResultEncoding.REGISTRY;
          case CatalogQuery.GetRecord _ -> GeneralRecordCodec.RECORD.optional();
          case CatalogQuery.ListRecords _ -> GeneralRecordCodec.RECORDS;
          case CatalogQuery.GetJob _ -> ResultEncoding.JOB;
          case CatalogQuery.ListJobs _, CatalogQuery.FindJobs _, CatalogQuery.FindUnusedJobs _ ->
              ResultEncoding.JOBS;
          case CatalogQuery.CountJobs _ -> JobListCodec.COUNTS;
          case CatalogQuery.GetHistory _ -> HistoryCodec.encoding();
          case CatalogQuery.GetTasks _ -> ResultEncoding.TASKS;
          case CatalogQuery.FindResult _ -> ResultEncoding.RESULT.optional();
          case CatalogQuery.FindReusableJobs _ -> ResultEncoding.REUSABLE_JOBS;
          case CatalogQuery.JobsInUse _ -> ResultEncoding.JOB_IDS;
          case CatalogQuery.VersionsToRewrap _,
              CatalogQuery.FindJobFile _,
              CatalogQuery.FindAcls _ ->
              ResultEncoding.VERSIONS;
          case CatalogQuery.LastSequence _ -> ResultEncoding.SEQUENCE;
          case CatalogQuery.CountSessions _, CatalogQuery.CountStaleCommands _ ->
              ResultEncoding.COUNT;
        };
  }
}
