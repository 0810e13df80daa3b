package dev.millrace.cli.files;

import static java.nio.charset.StandardCharsets.UTF_8;

import dev.millrace.cli.Shell;
import dev.millrace.cli.command.ObjectName;
import dev.millrace.cli.command.Session;
import dev.millrace.cli.command.Syntax;
import dev.millrace.cli.command.Terminal;
import dev.millrace.cli.show.StandardOutput;
import dev.millrace.local.SymlinkMode;
import dev.millrace.model.KeyFilter;
import dev.millrace.testkit.SettableClock;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.FileTime;
import java.time.Duration;
import java.time.ZoneOffset;
import java.util.List;
import java.util.Map;

/// A watcher of `dir` that uploads to `lab/in/` in memory, with a settle time of ten fake seconds.
final class WatchFixture {
  final Shell shell;
  final Path dir;
  final SettableClock clock = new SettableClock(0);
  boolean delete;
  FolderWatch.Safeguards safeguards = FolderWatch.Safeguards.DEFAULT;

  private final Path folder;
  private final ByteArrayOutputStream out = new ByteArrayOutputStream();
  private final ByteArrayOutputStream err = new ByteArrayOutputStream();
  private FolderWatch watch;
  private long writeCount;

  WatchFixture(Path folder) throws IOException {
    this.folder = folder;
    shell = new Shell(folder);
    shell.run("mb", "lab");
    dir = Files.createDirectories(folder.resolve("dir"));
    watch = start();
  }

  private FolderWatch start() {
    var context =
        new Terminal.ProcessContext(
            Map.of("MILLRACE_HOME", folder.resolve("home").toString()),
            folder,
            () -> ZoneOffset.UTC,
            false,
            () -> false);
    var terminal = new Terminal(InputStream.nullInputStream(), out, err, context, _ -> () -> {});
    return new FolderWatch(
        new Session(
            terminal, shell, new StandardOutput(out), new Syntax("sync", "").parse(List.of())),
        new FolderWatch.Options(
            dir,
            SymlinkMode.FOLLOW,
            ObjectName.parse("lab/in/"),
            new FolderUpload.Settings(KeyFilter.ALL, true, false),
            delete,
            Duration.ofSeconds(10),
            safeguards),
        clock);
  }

  void restart() {
    watch = start();
  }

  /// Without failures, the steps are five seconds apart.
  void steps(int count) {
    for (int i = 0; i < count; i++) {
      clock.advanceMillis(watch.step().toMillis());
    }
  }

  /// Writes a file with a later modification time than all files before it.
  void write(String path, String content) throws IOException {
    Files.setLastModifiedTime(
        shell.write("dir/" + path, content), FileTime.fromMillis(1000 * ++writeCount));
  }

  void rewriteKeepingTime(String path, String content) throws IOException {
    FileTime modified = Files.getLastModifiedTime(dir.resolve(path));
    Files.setLastModifiedTime(shell.write("dir/" + path, content), modified);
  }

  void remove(String... paths) throws IOException {
    for (String path : paths) {
      Files.delete(dir.resolve(path));
    }
  }

  List<String> stored() {
    return shell.keys("lab").stream().map(key -> key.substring("in/".length())).toList();
  }

  String stored(String path) {
    return shell.stored("lab", "in/" + path);
  }

  List<String> problems() {
    return watch.status().problems();
  }

  String out() {
    return out.toString(UTF_8);
  }

  String err() {
    return err.toString(UTF_8);
  }
}
