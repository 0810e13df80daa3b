package dev.millrace.node.backup;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import dev.millrace.backup.format.BackupKey;
import dev.millrace.backup.format.Repository;
import dev.millrace.backup.format.TargetSecrets;
import dev.millrace.base.Clock;
import dev.millrace.cli.CommandLine;
import dev.millrace.cli.command.Terminal;
import dev.millrace.node.HomeAccess;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.ZoneOffset;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;

/// Runs commands in this process, on homes and targets in one folder.
public final class BackupShell {

  private final Path folder;
  private final Map<String, String> variables = new HashMap<>();
  private String recoveryKey = "";

  public BackupShell(Path folder) {
    this.folder = folder;
    variables.put("MILLRACE_HOME", folder.resolve("home").toString());
  }

  public void set(String variable, String value) {
    variables.put(variable, value);
  }

  /// Makes a target. Its key is the standard input of all later commands.
  public String init(String target) {
    recoveryKey = ok("backup init " + target + " --json");
    return recoveryKey;
  }

  void useKey(String key) {
    recoveryKey = key;
  }

  /// Opens a target with the key that [#init] has got.
  public Repository open(String target) {
    String key = recoveryKey.replaceFirst("(?s).*?(\\w{7}(-\\w{7}){7}).*", "$1");
    return new TargetSecrets(
            folder.resolve(target).toString(), Map.of(), BackupKey.parse(key), List.of())
        .open();
  }

  /// Makes a snapshot, and returns its id.
  public String snapshot() {
    return ok("backup run").replaceFirst("(?s).*made snapshot (\\S+).*", "$1");
  }

  public String ok(String line) {
    return run(line, 0);
  }

  public String fails(String line) {
    return run(line, 1);
  }

  /// In `line`, KEY stands for the option that reads the recovery key.
  public String run(String line, int status) {
    var out = new ByteArrayOutputStream();
    var context =
        new Terminal.ProcessContext(variables, folder, () -> ZoneOffset.UTC, false, () -> false);
    var terminal =
        new Terminal(
            new ByteArrayInputStream(recoveryKey.getBytes(UTF_8)),
            out,
            out,
            context,
            _ -> () -> {});
    assertThat(
            CommandLine.run(
                line.replace("KEY", "--recovery-key-stdin").split(" ", -1),
                new HomeAccess(Clock.system()),
                terminal))
        .as("%s: %s", line, out)
        .isEqualTo(status);
    return out.toString(UTF_8);
  }

  /// The files under a folder, the largest first.
  public List<Path> files(String under) throws IOException {
    try (Stream<Path> all = Files.walk(folder.resolve(under))) {
      return all.filter(Files::isRegularFile)
          .sorted(Comparator.comparingLong(file -> -file.toFile().length()))
          .toList();
    }
  }
}
