package dev.millrace.client.operation;

import static dev.millrace.client.access.Permission.SIGNED_IN;

import dev.millrace.client.operation.Operation.None;
import dev.millrace.model.BucketName;
import dev.millrace.model.JobId;
import dev.millrace.model.ObjectKey;
import dev.millrace.model.VersionId;
import dev.millrace.model.VolunteerUse;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/// Analyses of monitor data, and their templates. A template travels as the text of its JSON.
public final class AnalysisOperations {
  /// One file of a recording. It is read under the last part of its key.
  ///
  /// @param name another name to read it under
  public record Input(
      BucketName bucket, ObjectKey key, Optional<VersionId> version, Optional<String> name) {}

  /// Starts the job for one recording. Needs the rights to read the inputs and to write the result.
  ///
  /// @param path the folder for the result, without a final `/`
  /// @param inputs the main file first
  /// @param template its JSON, or the name of a built-in one
  /// @param volunteers absent for none
  public record Start(
      BucketName bucket,
      ObjectKey path,
      List<Input> inputs,
      String template,
      Optional<VolunteerUse> volunteers) {
    public Start(BucketName bucket, ObjectKey path, List<Input> inputs, String template) {
      this(bucket, path, inputs, template, Optional.empty());
    }
  }

  /// Asks for the recordings of a stored file, or of a folder and the folders in it.
  ///
  /// @param path of a folder: empty, or with a final `/`
  /// @param template its JSON, or the name of a built-in one
  /// @param answers values for settings of the template
  public record FindRecordings(
      BucketName bucket, String path, String template, Map<String, String> answers) {}

  /// What [Start] needs for one recording.
  ///
  /// @param name of the folder for its result
  /// @param template a position in [FoundRecordings#templates]
  public record FoundRecording(String name, List<Input> inputs, int template) {}

  /// The recordings, by name.
  ///
  /// @param leftOut the paths of the other files, each with the reason
  public record FoundRecordings(
      List<FoundRecording> recordings, List<String> templates, Map<String, String> leftOut) {}

  public enum State {
    WAITING,
    RUNNING,
    DONE,
    FAILED
  }

  /// The analysis of one recording.
  ///
  /// @param path the folder of its result, without a final `/`
  /// @param template the name of its template
  /// @param failure why it has FAILED
  /// @param recording equal for the analyses of the same files with the same content
  public record Analysis(
      BucketName bucket,
      ObjectKey path,
      List<Input> inputs,
      String template,
      JobId job,
      long startedMillis,
      State state,
      Optional<String> failure,
      Optional<String> recording) {
    public Analysis(
        BucketName bucket,
        ObjectKey path,
        List<Input> inputs,
        String template,
        JobId job,
        long startedMillis,
        State state,
        Optional<String> failure) {
      this(bucket, path, inputs, template, job, startedMillis, state, failure, Optional.empty());
    }
  }

  /// Selects among the analyses whose results the caller may read.
  ///
  /// @param under what `BUCKET/PATH` begins with
  /// @param input `BUCKET/KEY` of a file that they have read; with a final `/`, of a folder
  /// @param after `next` of the page before
  public record Selection(Optional<String> under, Optional<String> input, Optional<String> after) {}

  public record AnalysisPage(List<Analysis> analyses, Optional<String> next) {}

  /// Names an analysis. Needs the right to delete its result.
  public record OfResult(BucketName bucket, ObjectKey path) {}

  public enum Scope {
    BUILT_IN,
    SHARED,
    OWN
  }

  /// A template that has a name. Those of administrators are SHARED with all users.
  ///
  /// @param revision 1 at first, and 1 more each time that it is replaced
  public record NamedTemplate(String name, Scope scope, long revision, String json) {}

  public record NamedTemplates(List<NamedTemplate> templates) {}

  public record NewTemplate(String json) {}

  public record TemplateName(String name) {}

  public static final Operation<Start, Analysis> START_ANALYSIS =
      Operation.of(
          "start-analysis",
          "POST /analyses",
          SIGNED_IN,
          Start.class,
          Analysis.class,
          "Starts the analysis of a recording");
  public static final Operation<FindRecordings, FoundRecordings> FIND_RECORDINGS =
      Operation.of(
          "find-recordings",
          "POST /recordings",
          SIGNED_IN,
          FindRecordings.class,
          FoundRecordings.class,
          "Finds the recordings among stored files");
  public static final Operation<Selection, AnalysisPage> LIST_ANALYSES =
      Operation.of(
          "list-analyses",
          "GET /analyses",
          SIGNED_IN,
          Selection.class,
          AnalysisPage.class,
          "Lists analyses and their states");
  public static final Operation<OfResult, None> DELETE_ANALYSIS =
      Operation.of(
          "delete-analysis",
          "DELETE /analyses/{bucket}",
          SIGNED_IN,
          OfResult.class,
          None.class,
          "Stops an analysis and deletes its result");
  public static final Operation<None, NamedTemplates> LIST_TEMPLATES =
      Operation.of(
          "list-templates",
          "GET /templates",
          SIGNED_IN,
          None.class,
          NamedTemplates.class,
          "Lists templates");
  public static final Operation<NewTemplate, NamedTemplate> ADD_TEMPLATE =
      Operation.of(
          "add-template",
          "POST /templates",
          SIGNED_IN,
          NewTemplate.class,
          NamedTemplate.class,
          "Adds a template, replacing any with the same name");
  public static final Operation<TemplateName, None> REMOVE_TEMPLATE =
      Operation.of(
          "remove-template",
          "DELETE /templates/{name}",
          SIGNED_IN,
          TemplateName.class,
          None.class,
          "Removes a template");

  static final List<Operation<?, ?>> ALL =
      List.of(
          START_ANALYSIS,
          FIND_RECORDINGS,
          LIST_ANALYSES,
          DELETE_ANALYSIS,
          LIST_TEMPLATES,
          ADD_TEMPLATE,
          REMOVE_TEMPLATE);

  private AnalysisOperations() {}
}
