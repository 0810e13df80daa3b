package dev.millrace.sandbox;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;

/// Provides a folder with a `sitecustomize.py` that makes Python programs flush each line of
/// standard output, so that it appears promptly in the job log. It does so only if the output goes
/// to the log. Setting `PYTHONUNBUFFERED` instead would also slow down `python3 a.py > out`.
public final class PythonSite {
  /// The folder's path in a sandbox with namespaces.
  static final String INSIDE = "/etc/python-log";

  private static final String VARIABLE = "PYTHONPATH";
  private static final String MODULE = "sitecustomize.py";

  private PythonSite() {}

  /// Adds the folder to a program's `PYTHONPATH`. `MILLRACE_LOG_PIPE` must also be set to the path
  /// of the log's pipe.
  public static void enable(Map<String, String> environment) {
    environment.merge(
        VARIABLE, INSIDE, (given, _) -> given.isEmpty() ? INSIDE : INSIDE + ":" + given);
  }

  /// Replaces the sandbox path in `PYTHONPATH` with the folder's real path, for a program that runs
  /// without namespaces.
  static void relocate(Map<String, String> environment, ExposedFiles shown) {
    environment.computeIfPresent(
        VARIABLE,
        (_, path) ->
            path.startsWith(INSIDE) ? folder(shown) + path.substring(INSIDE.length()) : path);
  }

  static Path folder(ExposedFiles shown) {
    return shown.folder().resolve("python");
  }

  static void create(ExposedFiles shown) throws IOException {
    Path folder = Files.createDirectory(folder(shown));
    shown.open(
        Files.writeString(folder.resolve(MODULE), StartScript.resource(MODULE)), "r--r-----");
    shown.open(folder, "rwxr-x---");
  }
}
