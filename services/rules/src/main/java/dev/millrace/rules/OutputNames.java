package dev.millrace.rules;

import dev.millrace.client.Jobs;
import dev.millrace.model.EachNames;
import dev.millrace.model.Program;
import java.util.Optional;
import java.util.stream.Stream;

/// Maps the inputs that a rule tracks to their output paths, and back. Paths are relative to the
/// output folder. Thread-safe.
///
/// @param program empty for an analysis or a summary
record OutputNames(
    String rule, RuleScope scope, Optional<Program> program, TrackedFileStore trackedFiles) {
  OutputNames(StoredRule rule, TrackedFileStore trackedFiles) {
    this(
        rule.name(),
        rule.scope(),
        rule.summaryName().isPresent()
            ? Optional.empty()
            : rule.job().map(Jobs.JobRequest::program),
        trackedFiles);
  }

  /// Returns the name of a file's output, which may be a folder. Empty for a recording that was
  /// never planned.
  String of(TrackedFile file) {
    return program.map(it -> EachNames.output(it, scope.path(file.key()))).orElse(file.output());
  }

  /// Returns the inputs that have this output. Their names differ from it at most by an extension.
  Stream<TrackedFile> inputsOf(String output) {
    return trackedFiles
        .filesNamed(scope.input().path() + stem(output))
        .filter(file -> of(file).equals(output));
  }

  /// The part of an output's path that it shares with its input.
  String stem(String output) {
    return program.map(it -> EachNames.stem(it, output)).orElseGet(() -> EachNames.stem(output));
  }

  /// The inputs whose output is this file, or a folder above it.
  Stream<TrackedFile> inputsOfFile(String path) {
    return withFolders(path).flatMap(this::inputsOf);
  }

  /// A path, and the folders above it without their final `/`.
  static Stream<String> withFolders(String path) {
    return Stream.iterate(
        path, it -> !it.isEmpty(), it -> it.substring(0, Math.max(0, it.lastIndexOf('/'))));
  }
}
