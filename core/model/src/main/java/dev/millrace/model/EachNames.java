package dev.millrace.model;

import java.util.Optional;
import java.util.Set;

/// The names of inputs and outputs in a job that gives each input an output of its own. Pure.
///
/// The label of such an input is a relative path, and its output has this path below the job's
/// output.
public final class EachNames {
  private EachNames() {}

  /// The label of an object that a prefix selects: its path below the last `/` of the prefix.
  public static String label(String prefix, String key) {
    return key.substring(prefix.lastIndexOf('/') + 1);
  }

  /// The path of an input's output. It is a folder when the program's answer consists of files.
  public static String output(Program program, String label) {
    if (!(program instanceof Program.Instruction instruction)) {
      return label;
    }
    return switch (instruction.name()) {
      case "compress" ->
          label
              + (instruction.arguments().stream().anyMatch(it -> it.endsWith("gzip"))
                  ? ".gz"
                  : ".zst");
      case "archive" ->
          label
              + (instruction.arguments().stream().anyMatch(it -> it.endsWith("tar.zst"))
                  ? ".tar.zst"
                  : ".zip");
      case "decompress" -> label.replaceFirst("(?<=[^/])\\.(zst|gz)$", "");
      default -> label;
    };
  }

  /// The output that a file belongs to: the file itself, or for answers of files a folder above it.
  ///
  /// @param path of the file, below the job's output
  /// @param outputs of all inputs
  /// @param files whether the program's own answer consists of files
  public static Optional<String> outputOf(String path, Set<String> outputs, boolean files) {
    if (!files) {
      return Optional.of(path).filter(outputs::contains);
    }
    for (int end = path.lastIndexOf('/'); end > 0; end = path.lastIndexOf('/', end - 1)) {
      if (outputs.contains(path.substring(0, end))) {
        return Optional.of(path.substring(0, end));
      }
    }
    return Optional.empty();
  }
}
