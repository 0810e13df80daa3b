package dev.millrace.testkit;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Stream;

/// Runs `read_backup.py`, which extracts the files of a backup. Tests that use it need the tag
/// `needs:cryptography`.
///
/// @param work the script's working folder, which relative paths refer to
public record BackupScript(Path work, String recoveryKey) {
  public static final Path SOURCE =
      Checkout.resolve("services/backup/src/main/resources/dev/millrace/backup/read_backup.py");

  /// The exit status, standard output and standard error of a run.
  public record Result(int status, String out, String err) {}

  public Result run(String... arguments) throws IOException, InterruptedException {
    List<String> command = new ArrayList<>(List.of("/usr/bin/python3", SOURCE.toString()));
    command.addAll(List.of(arguments));
    Path in = Files.writeString(work.resolve("script.in"), recoveryKey + "\n");
    Path out = work.resolve("script.out");
    Path err = work.resolve("script.err");
    Process python =
        new ProcessBuilder(command)
            .directory(work.toFile())
            .redirectInput(in.toFile())
            .redirectOutput(out.toFile())
            .redirectError(err.toFile())
            .start();
    try {
      return new Result(python.waitFor(), Files.readString(out), Files.readString(err));
    } finally {
      python.destroyForcibly();
    }
  }

  /// Describes each file under a folder of `work`, by its relative path. A regular file is
  /// described by its [#sha256], and a symbolic link by `-> TARGET`.
  public Map<String, String> files(String folder) throws IOException {
    Path root = work.resolve(folder);
    Map<String, String> files = new TreeMap<>();
    if (Files.exists(root)) {
      try (Stream<Path> all = Files.walk(root)) {
        for (Path file :
            all.filter(it -> !Files.isDirectory(it, LinkOption.NOFOLLOW_LINKS)).toList()) {
          files.put(
              root.relativize(file).toString(),
              Files.isSymbolicLink(file)
                  ? "-> " + Files.readSymbolicLink(file)
                  : sha256(Files.readAllBytes(file)));
        }
      }
    }
    return files;
  }

  public static String sha256(byte[] content) {
    try {
      return HexFormat.of().formatHex(MessageDigest.getInstance("SHA-256").digest(content));
    } catch (NoSuchAlgorithmException e) {
      throw new IllegalStateException(e);
    }
  }
}
