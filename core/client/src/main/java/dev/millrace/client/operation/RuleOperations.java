package dev.millrace.client.operation;

import static dev.millrace.client.access.Permission.SIGNED_IN;

import dev.millrace.model.BucketName;
import dev.millrace.model.JobId;
import dev.millrace.model.ObjectKey;
import java.util.List;
import java.util.Optional;

/// Rules, which run a program for each file of a folder. Only its owner and the administrators see
/// a rule.
public final class RuleOperations {
  /// What a rule does. It has either a template or a job.
  ///
  /// @param path a folder with a final `/`, or a pattern with wildcards
  /// @param outputFolder with a final `/`
  /// @param template for an analysis: its JSON, or the name of a built-in one
  /// @param job the JSON of a request to `POST /jobs`. Only its program and its options count
  public record RuleDefinition(
      String name,
      BucketName bucket,
      String path,
      List<String> include,
      List<String> exclude,
      BucketName outputBucket,
      String outputFolder,
      Optional<String> template,
      Optional<String> job) {}

  public enum RuleState {
    /// It has nothing to do until a file arrives.
    IDLE,
    WORKING,
    PAUSED,
    /// A problem keeps it from starting jobs. Arrivals wait.
    BLOCKED
  }

  /// A rule, with the numbers of its files.
  ///
  /// @param input as a name with `mr://`, like `output`
  /// @param waiting for a job, or for the other files of their sets
  /// @param problem why it is BLOCKED, or what else a person should know
  public record RuleStatus(
      String name,
      String owner,
      String input,
      String output,
      String program,
      RuleState state,
      long waiting,
      long running,
      long done,
      long failed,
      Optional<String> problem) {}

  /// A file that has failed or waits.
  public record RuleInput(ObjectKey key, String reason, Optional<JobId> job) {}

  /// A rule with the first 1,000 files of each list.
  ///
  /// @param incomplete the files that wait for others of their sets
  /// @param jobs that are under way
  public record RuleDetails(
      RuleStatus rule,
      RuleDefinition definition,
      List<RuleInput> failures,
      List<RuleInput> incomplete,
      List<JobId> jobs) {}

  /// Selects rules.
  ///
  /// @param folder `BUCKET/PREFIX/`, for the rules that read or write there
  public record RuleFilter(Optional<String> folder) {}

  public record RuleList(List<RuleStatus> rules) {}

  public record RuleName(String name) {}

  public static final Operation<RuleDefinition, RuleStatus> ADD_RULE =
      Operation.of(
          "add-rule",
          "POST /rules",
          SIGNED_IN,
          RuleDefinition.class,
          RuleStatus.class,
          "Adds a rule that acts as the caller");
  public static final Operation<RuleFilter, RuleList> LIST_RULES =
      Operation.of(
          "list-rules", "GET /rules", SIGNED_IN, RuleFilter.class, RuleList.class, "Lists rules");
  public static final Operation<RuleName, RuleDetails> GET_RULE =
      Operation.of(
          "get-rule",
          "GET /rules/{name}",
          SIGNED_IN,
          RuleName.class,
          RuleDetails.class,
          "Shows a rule with its failed files");
  public static final Operation<RuleName, RuleStatus> PAUSE_RULE =
      action("pause", "Lets the arrivals of a rule wait");
  public static final Operation<RuleName, RuleStatus> RESUME_RULE =
      action("resume", "Ends the pause of a rule");
  public static final Operation<RuleName, RuleStatus> RETRY_RULE =
      action(
          "retry",
          "Computes the outputs of a rule that have failed, are missing or are out of date");
  public static final Operation<RuleName, RuleStatus> ADVANCE_RULE =
      action("advance", "Does the next step of a rule, as a running node does each second");
  public static final Operation<RuleName, Operation.None> REMOVE_RULE =
      Operation.of(
          "remove-rule",
          "DELETE /rules/{name}",
          SIGNED_IN,
          RuleName.class,
          Operation.None.class,
          "Removes a rule and cancels its jobs; its outputs stay");

  static final List<Operation<?, ?>> ALL =
      List.of(
          ADD_RULE,
          LIST_RULES,
          GET_RULE,
          PAUSE_RULE,
          RESUME_RULE,
          RETRY_RULE,
          ADVANCE_RULE,
          REMOVE_RULE);

  private RuleOperations() {}

  private static Operation<RuleName, RuleStatus> action(String verb, String summary) {
    return Operation.of(
        verb + "-rule",
        "POST /rules/{name}/" + verb,
        SIGNED_IN,
        RuleName.class,
        RuleStatus.class,
        summary);
  }
}
