package dev.millrace.cli.setup;

import dev.millrace.base.ErrorCode;
import dev.millrace.base.MillraceException;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/// Recognises when SELinux stops systemd from running the launcher. The journal then says only
/// "Permission denied", although the file's permissions are right and it runs from a terminal.
///
/// @param root the root of the file system, which is `/` except in tests
record SeLinux(Path root, SystemTools tools) {
  /// The labels of files in home directories and `/tmp`. A file keeps its label when it is moved.
  private static final Pattern BLOCKED = Pattern.compile(":(\\w*home\\w*_t|\\w*tmp_t)\\b");

  /// Returns a failure with the remedy if SELinux explains why the service didn't start, and
  /// otherwise the original failure.
  MillraceException explain(MillraceException failure, Path launcher) {
    if (!enforcing()) {
      return failure;
    }
    Matcher label =
        BLOCKED.matcher(tools.run(List.of("stat", "-L", "-c", "%C", launcher.toString())).output());
    if (!label.find()) {
      return failure;
    }
    return new MillraceException(
        ErrorCode.PRECONDITION_FAILED,
        ("setup: SELinux doesn't let systemd run %1$s, which has the label %2$s: move its folder to /opt/millrace,"
                + " run 'sudo restorecon -R /opt/millrace', and run setup from there. To leave it where it is,"
                + " run 'sudo chcon -t bin_t \"%1$s\"' now and after each update, and run setup again")
            .formatted(launcher, label.group(1)),
        failure);
  }

  private boolean enforcing() {
    try {
      return Files.readString(root.resolve("sys/fs/selinux/enforce")).startsWith("1");
    } catch (IOException _) {
      return false; // SELinux is disabled or absent.
    }
  }
}
