package dev.millrace.client.api;

import dev.millrace.model.BucketName;
import dev.millrace.model.Step;
import dev.millrace.model.StepResult;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/// Converts workflow steps and their results to and from JSON. A step is one command of a workflow,
/// run as a job. Its *binds* make stored files available at paths in its sandbox.
final class StepJson {
  private static final Set<String> FIELDS =
      Set.of(
          "name",
          "run",
          "entrypoint",
          "arguments",
          "variables",
          "workingDirectory",
          "stdin",
          "binds",
          "temporaryDirectories",
          "leaseSeconds",
          "environments");

  private static final Set<String> ENVIRONMENT_FIELDS = Set.of("path", "archive");
  private static final Set<String> BIND_FIELDS = Set.of("path", "bucket", "key", "writable");

  private StepJson() {}

  static JsonObject of(Step step) {
    JsonObject json = new JsonObject().with("name", step.name()).with("run", step.run());
    step.entrypoint().ifPresent(words -> json.withTexts("entrypoint", words));
    json.withOptional("stdin", step.stdin(), VersionJson::ref);
    if (!step.environments().isEmpty()) {
      json.withObjects("environments", step.environments(), StepJson::of);
    }
    return json.withTexts("arguments", step.arguments())
        .withTextMap("variables", step.variables())
        .with("workingDirectory", step.workingDirectory())
        .withObjects("binds", step.binds(), StepJson::of)
        .withTexts("temporaryDirectories", step.temporaryDirectories())
        .with("leaseSeconds", step.leaseSeconds());
  }

  private static JsonObject of(Step.Bind bind) {
    return new JsonObject()
        .with("path", bind.path())
        .with("bucket", bind.bucket().value())
        .with("key", bind.key())
        .with("writable", bind.writable());
  }

  private static JsonObject of(Step.Environment environment) {
    return new JsonObject()
        .with("path", environment.path())
        .with("archive", VersionJson.ref(environment.archive()));
  }

  /// Refuses unknown fields in the step of a request. A misspelt `writable` must not be ignored.
  static void checkFields(JsonObject step) {
    step.allow(FIELDS);
    if (step.has("binds")) {
      var _ = step.objects("binds", bind -> bind.allow(BIND_FIELDS));
    }
    if (step.has("environments")) {
      var _ = step.objects("environments", environment -> environment.allow(ENVIRONMENT_FIELDS));
    }
  }

  static Step step(JsonObject json) {
    return new Step(
        json.optionalText("name").orElse(""),
        json.optionalText("run").orElse(""),
        json.has("entrypoint") ? Optional.of(json.texts("entrypoint")) : Optional.empty(),
        json.has("arguments") ? json.texts("arguments") : List.of(),
        json.has("variables") ? json.textMap("variables") : Map.of(),
        json.optionalText("workingDirectory").orElse(""),
        json.optionalObject("stdin", VersionJson::ref),
        json.has("binds") ? json.objects("binds", StepJson::bind) : List.of(),
        json.has("temporaryDirectories") ? json.texts("temporaryDirectories") : List.of(),
        json.has("leaseSeconds") ? json.integer("leaseSeconds") : 0,
        json.has("environments") ? json.objects("environments", StepJson::environment) : List.of());
  }

  private static Step.Environment environment(JsonObject json) {
    return new Step.Environment(json.text("path"), VersionJson.ref(json.object("archive")));
  }

  private static Step.Bind bind(JsonObject json) {
    return new Step.Bind(
        json.text("path"),
        new BucketName(json.text("bucket")),
        json.text("key"),
        json.isSet("writable"));
  }

  static JsonObject of(StepResult result) {
    return new JsonObject()
        .with("exitStatus", result.exitStatus())
        .with("stdoutBytes", result.stdoutBytes())
        .with("stderrBytes", result.stderrBytes())
        .withTexts("changed", result.changed());
  }

  static StepResult result(JsonObject json) {
    return new StepResult(
        json.integer("exitStatus"),
        json.number("stdoutBytes"),
        json.number("stderrBytes"),
        json.texts("changed"));
  }
}
