package dev.millrace.system.releases;

import dev.millrace.base.Clock;
import dev.millrace.system.process.LoopDisk;
import java.io.IOException;
import java.io.Reader;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Objects;
import java.util.Properties;
import java.util.stream.Stream;

/// A home that an earlier build wrote. `homes/make` explains its files.
record OldHome(String name) {
  private static final Path HOMES = Path.of("homes").toAbsolutePath();
  private static final String ARCHIVE = ".tar.xz";
  private static final String FACTS = ".properties";

  static List<OldHome> all() throws IOException {
    return having(ARCHIVE);
  }

  /// The homes of release 0.2.0 and later.
  static List<OldHome> withAccounts() throws IOException {
    return having(FACTS);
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

  /// Returns the home, which is a folder in `work`.
  Path unpack(Path work) throws IOException {
    LoopDisk.run(
        "tar", "-xJf", HOMES.resolve(name + ARCHIVE) + "", "--no-same-owner", "-C", work + "");
    return work.resolve("home");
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
    Clock system = Clock.system();
    long offsetMillis = Long.parseLong(fact("writtenMillis")) + 60_000 - system.currentMillis();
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
