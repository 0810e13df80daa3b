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
public final class AnswerCodec {
  private AnswerCodec() {}

  public static <R> Answer write(CatalogCommand<R> command, R result) {
    return form(command).write(result);
  }

  public static <R> Answer write(CatalogQuery<R> query, R result) {
    return form(query).write(result);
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
    return form(command).read(answer);
  }

  /// The result of the query. Throws the same failures as for a command.
  public static <R> R read(CatalogQuery<R> query, Answer answer) {
    return form(query).read(answer);
  }

  /// Converts a failure response into an exception.
  public static MillraceException failure(Answer.Failure failure) {
    return new MillraceException(ErrorCode.ofNumber(failure.getCode()), failure.getMessage())
        .withDetails(failure.getDetailsMap());
  }

  @SuppressWarnings("unchecked") // each case returns the form for the result type of its command
  private static <R> AnswerForm<R> form(CatalogCommand<R> command) {
    return (AnswerForm<R>)
        switch (command) {
          case CatalogCommand.CreateBucket _, CatalogCommand.SetBucketPolicy _ -> AnswerForm.BUCKET;
          case CatalogCommand.CommitVersion _,
              CatalogCommand.CopyVersion _,
              CatalogCommand.ImportVersion _,
              CatalogCommand.PublishJob _ ->
              AnswerForm.STORED;
          case CatalogCommand.Fenced<R> fenced -> form(fenced.command());
          case CatalogCommand.WithRecords<R> with -> form(with.command());
          case IfReplaceable<R> guarded -> form(guarded.command());
          case CatalogCommand.IfCurrent<R> condition -> form(condition.command());
          case ObjectCommand<R> object -> ObjectCommandCodec.form(object);
          case CatalogCommand.AddDeleteMarker _ -> AnswerForm.MARKER;
          case CatalogCommand.CreateVolume _ -> AnswerForm.VOLUME;
          case CatalogCommand.RewrapKeys _ -> AnswerForm.COUNT;
          case CatalogCommand.CondemnChunks _ -> AnswerForm.CHUNK_SET;
          case CatalogCommand.AcceptJob _,
              CatalogCommand.PublishFiles _,
              PublishStep _,
              CatalogCommand.EndJob _,
              CatalogCommand.RetryJob _ ->
              AnswerForm.JOB;
          case CatalogCommand.ReuseResult _ -> AnswerForm.JOB.optional();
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
              AnswerForm.DONE;
        };
  }

  @SuppressWarnings("unchecked") // each case returns the form for the result type of its query
  private static <R> AnswerForm<R> form(CatalogQuery<R> query) {
    return (AnswerForm<R>)
        switch (query) {
          case CatalogQuery.GetBucket _ -> AnswerForm.BUCKET;
          case CatalogQuery.ListBuckets _ -> AnswerForm.BUCKETS;
          case CatalogQuery.GetVersion _ -> AnswerForm.VERSION;
          case CatalogQuery.LocateVersion _ -> AnswerForm.LOCATED;
          case CatalogQuery.ListObjects _ -> AnswerForm.LISTING;
          case CatalogQuery.GetVolume _ -> AnswerForm.VOLUME.optional();
          case CatalogQuery.ListVolumes _ -> AnswerForm.VOLUMES;
          case CatalogQuery.ListGarbage _, CatalogQuery.ListChunks _ -> AnswerForm.CHUNKS;
          case CatalogQuery.KnownChunks _ -> AnswerForm.CHUNK_SET;
          case CatalogQuery.ListLeases _ -> LeaseCodec.listForm();
          case CatalogQuery.GetRegistry _ -> AnswerForm.REGISTRY;
          case CatalogQuery.GetRecord _ -> GeneralRecordCodec.RECORD.optional();
          case CatalogQuery.ListRecords _ -> GeneralRecordCodec.RECORDS;
          case CatalogQuery.GetJob _ -> AnswerForm.JOB;
          case CatalogQuery.ListJobs _, CatalogQuery.FindJobs _, CatalogQuery.FindUnusedJobs _ ->
              AnswerForm.JOBS;
          case CatalogQuery.CountJobs _ -> JobListCodec.COUNTS;
          case CatalogQuery.GetHistory _ -> HistoryCodec.form();
          case CatalogQuery.GetTasks _ -> AnswerForm.TASKS;
          case CatalogQuery.FindResult _ -> AnswerForm.RESULT.optional();
          case CatalogQuery.FindKin _ -> AnswerForm.KIN;
          case CatalogQuery.JobsInUse _ -> AnswerForm.JOB_IDS;
          case CatalogQuery.VersionsToRewrap _,
              CatalogQuery.FindJobFile _,
              CatalogQuery.FindAcls _ ->
              AnswerForm.VERSIONS;
          case CatalogQuery.LastSequence _ -> AnswerForm.SEQUENCE;
          case CatalogQuery.CountSessions _, CatalogQuery.CountStaleCommands _ -> AnswerForm.COUNT;
        };
  }
}
