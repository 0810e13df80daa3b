package dev.millrace.workflow;

import java.nio.file.Path;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/// A container that a workflow engine, such as Nextflow, asked to run. It has the same form whether
/// the engine called Docker, Podman or Singularity. `DockerRun` or `SingularityCommands` fills in
/// the fields from the command line.
final class ContainerRequest {
  /// A file or folder of this PC that appears in the container.
  ///
  /// @param source an absolute path
  /// @param required whether a missing source is an error, rather than an empty folder
  record Volume(Path source, String target, boolean writable, boolean required) {}

  final String image;
  final List<String> arguments;
  final Map<String, String> variables = new LinkedHashMap<>();
  final List<Volume> volumes = new ArrayList<>();
  final List<String> temporaryDirectories = new ArrayList<>();

  /// The entry point that replaces the image's, if there is one.
  Optional<List<String>> entrypoint = Optional.empty();

  /// The working directory, or an empty string to use the image's.
  String workingDirectory = "";

  Optional<String> name = Optional.empty();

  /// The file to which the container's ID is written (`--cidfile`).
  Optional<Path> idFile = Optional.empty();

  Optional<Double> cores = Optional.empty();
  Optional<Long> memoryBytes = Optional.empty();
  Optional<Integer> processes = Optional.empty();

  /// Whether the container gets the caller's standard input.
  boolean readsInput;

  /// Whether the image may be downloaded from its registry if it isn't stored yet.
  boolean mayPull = true;

  boolean removeAfterExit;

  ContainerRequest(String image, List<String> arguments) {
    this.image = image;
    this.arguments = List.copyOf(arguments);
  }
}
