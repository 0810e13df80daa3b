package dev.millrace.sandbox;

import dev.millrace.base.MillraceException;
import dev.millrace.base.Text;
import java.nio.file.Path;

/// A file of this machine, such as a script sent along with a job, that a sandboxed program can see
/// but not change.
///
/// @param host the absolute path of a regular file. The program can execute it if its owner can
/// @param inside the path at which the program sees it: a normalized path under `/program/`
/// @param folder whether `host` is a folder instead, whose content never changes
public record ReadOnlyFile(Path host, String inside, boolean folder) {
  /// The folder for shipped files inside the sandbox.
  public static final String FOLDER = "/program/";

  public ReadOnlyFile {
    if (!host.isAbsolute()) {
      throw refused(host.toString(), "not absolute", "give the file's whole path");
    }
    if (!inside.startsWith(FOLDER)
        || inside.length() == FOLDER.length()
        || inside.indexOf('\0') >= 0
        || !Path.of(inside).normalize().toString().equals(inside)) {
      throw refused(inside, "not a normal path under " + FOLDER, "name it " + FOLDER + "NAME");
    }
  }

  private static MillraceException refused(String what, String why, String remedy) {
    return MillraceException.invalid(
        "program file '" + Text.printable(what) + "': " + why + ": " + remedy);
  }
}
