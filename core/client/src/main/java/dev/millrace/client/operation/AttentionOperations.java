package dev.millrace.client.operation;

import static dev.millrace.client.access.Permission.SIGNED_IN;

import dev.millrace.client.operation.Operation.None;
import dev.millrace.model.BucketName;
import dev.millrace.model.JobId;
import dev.millrace.model.KeyScope;
import dev.millrace.model.ObjectKey;
import java.util.List;
import java.util.Optional;

/// What needs a person: the list with which the console's first page begins. It is not an alarm
/// system.
public final class AttentionOperations {
  /// One call marks at most this many items.
  public static final int MOST_MARKED = 500;

  /// What an item is about. The list has this order.
  public enum Topic {
    NEEDS_LOOK,
    QUESTION,
    FAILED_ANALYSIS,
    NOT_JUDGED,
    STOPPED_RULE,
    FAILED_JOB,
    SHARE,
    UPLOAD,
    FULL_LINK
  }

  /// One thing that needs the caller.
  ///
  /// @param id for [#MARK_SEEN]. It changes when there is something new to see
  /// @param reference the id of the job or the link, or the name of the rule
  /// @param name of the recording, the rule, the program, or the shared file or folder
  /// @param folder in which a recording is, or that was shared or has got files
  /// @param text what there is to know, as a phrase
  /// @param severity of the worst finding of a recording that needs a look
  public record Item(
      String id,
      Topic topic,
      String reference,
      String name,
      Optional<KeyScope> folder,
      Optional<Long> timeMillis,
      String text,
      Optional<CohortOperations.Severity> severity) {
    /// An item without a severity.
    public Item(
        String id,
        Topic topic,
        String reference,
        String name,
        Optional<KeyScope> folder,
        Optional<Long> timeMillis,
        String text) {
      this(id, topic, reference, name, folder, timeMillis, text, Optional.empty());
    }
  }

  /// The items that are not marked as seen.
  ///
  /// @param recordings how many of them were found, also beyond those that are listed
  /// @param more whether there may be recordings that were not counted
  /// @param hasAnalyses whether anything in the caller's folders was analysed, with any outcome
  public record Items(List<Item> items, long recordings, boolean more, boolean hasAnalyses) {
    /// The items of a caller who has no other analyses.
    public Items(List<Item> items, long recordings, boolean more) {
      this(items, recordings, more, recordings > 0);
    }
  }

  /// Marks items. A recording is marked for everyone by a person who may write to its folder or to
  /// its result. Everything else is marked for the caller alone. Fails with NO_SUCH_RECORD when no
  /// id is known.
  ///
  /// @param undo whether the marks are taken back
  public record Marks(List<String> ids, boolean undo) {}

  /// Names the job of an analysis.
  public record OfJob(JobId job) {}

  /// The person who has marked a recording for everyone.
  public record Seen(String user, long timeMillis) {}

  /// The analysis of a job.
  ///
  /// @param path the folder of its result, or with `ofRecording` the key of its recording
  /// @param ofRecording whether the caller reads it through [ResultOperations]
  /// @param item its id, while it is on the caller's list
  public record Finding(
      BucketName bucket,
      ObjectKey path,
      boolean ofRecording,
      AnalysisOperations.State state,
      boolean hasReport,
      Optional<String> item,
      Optional<Seen> seen) {}

  public static final Operation<None, Items> LIST =
      Operation.of(
          "list-attention",
          "GET /attention",
          SIGNED_IN,
          None.class,
          Items.class,
          "Lists the recordings, rules, jobs, shares and uploads that need the caller's attention");

  public static final Operation<Marks, None> MARK_SEEN =
      Operation.of(
          "mark-seen",
          "POST /attention/seen",
          SIGNED_IN,
          Marks.class,
          None.class,
          "Marks attention items as seen or unseen");

  public static final Operation<OfJob, Finding> GET_FINDING =
      Operation.of(
          "get-finding",
          "GET /findings/{job}",
          SIGNED_IN,
          OfJob.class,
          Finding.class,
          "Returns a job's analysis and who has seen it");

  static final List<Operation<?, ?>> ALL = List.of(LIST, MARK_SEEN, GET_FINDING);

  private AttentionOperations() {}
}
