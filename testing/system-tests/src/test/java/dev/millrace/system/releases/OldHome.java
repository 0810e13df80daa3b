package dev.millrace.system.releases;

import dev.millrace.base.Clock;
import dev.millrace.base.SandboxLevel;
import dev.millrace.client.operation.EventOperations;
import dev.millrace.node.EmbeddedNode;
import dev.millrace.system.process.Cli;
import dev.millrace.system.process.LoopDisk;
import dev.millrace.system.process.UpNode;
import dev.millrace.testkit.FakeWebhook;
import java.io.IOException;
import java.io.Reader;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.Properties;
import java.util.stream.Stream;

/// A home that an earlier build wrote. `homes/make` explains its files.
record OldHome(String name) {
  private static final Path HOMES = Path.of("homes").toAbsolutePath();
  private static final String ARCHIVE = ".tar.xz";
  private static final String BACKUP = ".backup.tar";
  private static final String FACTS = ".properties";

  static List<OldHome> all() throws IOException {
    return having(ARCHIVE);
  }

  /// The homes of release 0.2.0 and later.
  static List<OldHome> withAccounts() throws IOException {
    return having(FACTS);
  }

  /// The homes of release 0.3.0 and later.
  static List<OldHome> withRules() throws IOException {
    return withAccounts().stream().filter(home -> !home.name.startsWith("0.2.")).toList();
  }

  /// The homes of release 0.4.0 and later.
  static List<OldHome> withMoves() throws IOException {
    return withRules().stream().filter(home -> !home.name.startsWith("0.3.")).toList();
  }

  /// The homes of release 0.5.0 and later.
  static List<OldHome> withBundles() throws IOException {
    return withMoves().stream().filter(home -> !home.name.startsWith("0.4.")).toList();
  }

  /// The homes of release 0.6.0 and later.
  static List<OldHome> withSandboxPolicy() throws IOException {
    return withBundles().stream().filter(home -> !home.name.startsWith("0.5.")).toList();
  }

  /// The homes of release 0.7.0 and later.
  static List<OldHome> withSteps() throws IOException {
    return withSandboxPolicy().stream().filter(home -> !home.name.startsWith("0.6.")).toList();
  }

  /// The homes of release 0.8.0 and later.
  static List<OldHome> withRuns() throws IOException {
    return withSteps().stream().filter(home -> !home.name.startsWith("0.7.")).toList();
  }

  /// The homes of release 0.9.0 and later.
  static List<OldHome> withRunners() throws IOException {
    return withRuns().stream().filter(home -> !home.name.startsWith("0.8.")).toList();
  }

  /// The homes whose backup target is kept too.
  static List<OldHome> withBackups() throws IOException {
    return having(BACKUP);
  }

  private static List<OldHome> having(String ending) throws IOException {
    try (Stream<Path> files = Files.list(HOMES)) {
      return files
          .map(file -> String.valueOf(file.getFileName()))
          .filter(file -> file.endsWith(ending))
          .sorted()
          .map(file -> new OldHome(file.replace(ending, "")))
          .toList();
    }
  }

  /// The minimum that `homes/make` chose. Homes without a policy require the full sandbox.
  SandboxLevel minimumSandbox() throws IOException {
    return withSandboxPolicy().contains(this) ? SandboxLevel.WATCHED : SandboxLevel.FULL;
  }

  boolean wasKilled() {
    return name.endsWith("-killed");
  }

  /// Returns the home, which is a folder in `work`.
  Path unpack(Path work) throws IOException {
    extract(ARCHIVE, work);
    return work.resolve("home");
  }

  void unpackBackup(Path work) throws IOException {
    extract(BACKUP, work);
  }

  private void extract(String ending, Path work) throws IOException {
    LoopDisk.run(
        "tar", "-xf", HOMES.resolve(name + ending) + "", "--no-same-owner", "-C", work + "");
  }

  /// Runs `up` on the unpacked home. Its events go to this webhook, because the stored port can
  /// belong to any program.
  UpNode start(Cli cli, FakeWebhook webhook) throws IOException, InterruptedException {
    if (withRules().contains(this)) {
      try (EmbeddedNode node = EmbeddedNode.open(cli.home())) {
        node.call(
            EventOperations.SET_TARGET,
            new EventOperations.SetEventTarget("lims", webhook.url(), Optional.empty()));
      }
    }
    return UpNode.start(cli);
  }

  /// One row for each version that the earlier build read.
  List<String> versions() throws IOException {
    return Files.readAllLines(HOMES.resolve(name + ".tsv"));
  }

  /// A secret or an id.
  String fact(String key) throws IOException {
    Properties facts = new Properties();
    try (Reader in = Files.newBufferedReader(HOMES.resolve(name + FACTS))) {
      facts.load(in);
    }
    return Objects.requireNonNull(facts.getProperty(key), key);
  }

  /// A clock that starts a minute after the home was written, when nothing has expired.
  Clock soonAfterWriting() throws IOException {
    return afterWriting(Duration.ofMinutes(1));
  }

  Clock afterWriting(Duration delay) throws IOException {
    Clock system = Clock.system();
    long offsetMillis =
        Long.parseLong(fact("writtenMillis")) + delay.toMillis() - system.currentMillis();
    return new Clock() {
      @Override
      public long currentMillis() {
        return system.currentMillis() + offsetMillis;
      }

      @Override
      public long nanoTime() {
        return system.nanoTime();
      }
    };
  }
}
