package dev.millrace.analysis.template;

import dev.millrace.model.BucketName;
import dev.millrace.model.ObjectKey;
import dev.millrace.model.ObjectRef;
import dev.millrace.model.ProgramSettings;
import dev.millrace.model.WithFiles;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;

/// The user's own script that an analysis template specifies, and the software environment in which
/// it runs. Both are stored files. The references have no versions, so each job uses the current
/// ones.
public record TemplateScript(ObjectRef file, Optional<ObjectRef> environment) {
  private static final Map<String, String> INTERPRETERS =
      Map.of("py", "python3", "r", "Rscript", "sh", "bash");

  /// Returns the script of a template, if it has one.
  ///
  /// @throws dev.millrace.base.MillraceException when a name is not that of a stored file
  public static Optional<TemplateScript> of(Template template) {
    Optional<String> script = template.algorithm().flatMap(Template.Algorithm::script);
    Optional<String> environment = template.algorithm().flatMap(Template.Algorithm::environment);
    if (script.isEmpty() && environment.isPresent()) {
      throw TemplateJson.invalid(
          "algorithm.environment", "only a script has one", "add algorithm.script");
    }
    return script.map(name ->
        new TemplateScript(
            parseStoredFile("algorithm.script", name),
            environment.map(it -> parseStoredFile("algorithm.environment", it))));
  }

  private static ObjectRef parseStoredFile(String field, String name) {
    String[] parts = name.replaceFirst("^mr://", "").split("/", 2);
    if (parts.length < 2 || parts[1].isEmpty() || name.endsWith("/")) {
      throw TemplateJson.invalid(field, "not the name of a stored file", "write mr://BUCKET/KEY");
    }
    return ObjectRef.current(new BucketName(parts[0]), new ObjectKey(parts[1]));
  }

  /// Returns the interpreter for a script, based on the extension of its file name.
  public static Optional<String> interpreter(String name) {
    return Optional.ofNullable(
        INTERPRETERS.get(name.substring(name.lastIndexOf('.') + 1).toLowerCase(Locale.ROOT)));
  }

  public List<ObjectRef> files() {
    return Stream.concat(Stream.of(file), environment.stream()).toList();
  }

  /// Returns the program settings that make a job pin these files and check the caller's
  /// permissions on them.
  public ProgramSettings settings() {
    return ProgramSettings.NONE
        .withFiles(List.of(new WithFiles(file.bucket(), file.key().value())))
        .withEnvironmentArchive(environment);
  }
}
