package dev.millrace.workflow;

import java.time.Duration;
import java.util.Map;
import java.util.Optional;

/// The settings of one execution of `millrace workflow`, in which an engine such as Nextflow runs
/// its steps as jobs on the cluster.
///
/// @param id groups the run's jobs
/// @param memoryBytes the memory for a step that declares none, and the minimum for a CWL or WDL
///   step. If it is empty, [ClusterSize#defaultMemoryBytes] applies
/// @param variables environment variables for every step, unless the engine sets them
public record RunSettings(
    String id,
    Engine engine,
    ClusterSize cluster,
    Optional<String> defaultImage,
    Optional<Long> memoryBytes,
    Optional<Duration> timeLimit,
    Map<String, String> variables) {

  /// The engines that need their own settings.
  public enum Engine {
    NEXTFLOW,
    SNAKEMAKE,
    CWLTOOL,
    MINIWDL,
    OTHER;

    /// Recognizes an engine by the name of its program.
    public static Engine of(String program) {
      return switch (program.substring(program.lastIndexOf('/') + 1)) {
        case "nextflow" -> NEXTFLOW;
        case "snakemake" -> SNAKEMAKE;
        case "cwltool", "cwl-runner" -> CWLTOOL;
        case "miniwdl" -> MINIWDL;
        default -> OTHER;
      };
    }
  }
}
