package dev.millrace.testkit;

import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Objects;

/// Finds the files of the repository. `./check` and Maven run a test in different folders.
public final class Checkout {
  private Checkout() {}

  /// Resolves a path from the root of the repository.
  public static Path resolve(String path) {
    Path folder = Path.of("").toAbsolutePath();
    while (!Files.isDirectory(folder.resolve(".mvn"))) {
      folder = Objects.requireNonNull(folder.getParent(), "a test runs inside the repository");
    }
    return folder.resolve(path);
  }
}
