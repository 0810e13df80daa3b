package dev.millrace.sandbox;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;

/// A folder with a `sitecustomize.py` that makes Python flush each line of its standard output, but
/// only if that goes to the job log. `PYTHONUNBUFFERED` would also slow down `python3 a.py > out`.
public final class PythonSite {
  /// The folder's path in a sandbox with namespaces.
  static final String INSIDE = "/etc/python-log";

  private static final String VARIABLE = "PYTHONPATH";
  private static final String MODULE = "sitecustomize.py";

  private PythonSite() {}

  /// Adds the folder to a program's variables. The program must also set `MILLRACE_LOG_PIPE` to a
  /// path of the log's pipe.
  public static void enable(Map<String, String> environment) {
    environment.merge(
        VARIABLE, INSIDE, (given, _) -> given.isEmpty() ? INSIDE : INSIDE + ":" + given);
  }

  /// Replaces the folder's path by the real one, for a program that runs without namespaces.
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
