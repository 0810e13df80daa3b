package dev.millrace.system.demo;

import dev.millrace.system.process.LoopDisk;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.stream.Stream;

/// Real texts, logs, tables and binaries from other people, with known figures about them.
///
/// The folders `corpus` and `vitals` must be in the folder of the property `millrace.data`, which
/// `./check --data FOLDER` sets. A test that uses them has the tag `data`. `testing/data/files.txt`
/// lists their sources.
public final class Corpus {
  static final String PROPERTY = "millrace.data";

  private static final Set<Path> UNPACKED = new HashSet<>();

  private Corpus() {}

  /// What `wc` prints for a file.
  record Known(String file, long lines, long words, long bytes) {}

  /// -1 stands for an unknown figure.
  static final List<Known> KNOWN =
      List.of(
          new Known("silesia/dickens", 200_783, 1_789_837, 10_192_446),
          new Known("silesia/nci", 840_551, -1, 33_553_445),
          new Known("silesia/xml", -1, -1, 5_345_280),
          new Known("silesia/reymont", -1, -1, 6_627_202),
          new Known("silesia/osdb", -1, -1, 10_085_684),
          new Known("silesia/ooffice", -1, -1, 6_152_192),
          new Known("silesia/mr", -1, -1, 9_970_564),
          new Known("logs/elastic/apache_access.log", 10_000, -1, -1),
          new Known("logs/elastic/auth.log", 7_121, -1, -1));

  /// Unpacks everything into `target`.
  static void unpack(Path target) throws IOException {
    unpack(target, "");
  }

  /// Unpacks one folder or file into `target`; with no name, everything.
  public static void unpack(Path target, String part) throws IOException {
    Path corpus = folder("corpus");
    for (Path file : filesOf(corpus.resolve(part))) {
      Path name = corpus.relativize(file);
      Path place = Files.createDirectories(target.resolve(name).resolveSibling(""));
      LoopDisk.run("cp", "-pR", unpacked(file, name) + "/.", place.toString());
    }
  }

  /// The folder with the contents of a file. Each file is unpacked once in a test run.
  private static synchronized Path unpacked(Path file, Path name) throws IOException {
    Path place = Path.of("target", "corpus").resolve(name).toAbsolutePath();
    if (UNPACKED.contains(name)) {
      return place;
    }
    LoopDisk.run("rm", "-rf", place.toString());
    Path copy = Files.createDirectories(place).resolve(name.getFileName());
    String text = file.toString();
    if (text.endsWith(".zip")) {
      LoopDisk.run("unzip", "-q", "-o", text, "-d", place.toString());
    } else if (text.endsWith(".tar.xz")) {
      LoopDisk.run("tar", "-xJf", text, "--no-same-owner", "-C", place.toString());
    } else if (text.endsWith(".bz2") || text.endsWith(".xz")) {
      Files.copy(file, copy);
      LoopDisk.run(text.endsWith(".xz") ? "xz" : "bzip2", "-d", copy.toString());
    } else {
      Files.copy(file, copy);
    }
    UNPACKED.add(name);
    return place;
  }

  /// The files in a folder of `vitals` whose names end with `end`, by name. They are not packed.
  static List<Path> vitals(String folder, String end) throws IOException {
    return filesOf(folder("vitals").resolve(folder)).stream()
        .filter(file -> file.toString().endsWith(end))
        .toList();
  }

  /// The 53 tables of BIDMC, and the files of the records 100 and 208 of MIT-BIH: 55 recordings.
  public static List<Path> ward() throws IOException {
    Stream<Path> records =
        Stream.of("100.hea", "100.dat", "208.hea", "208.dat")
            .map(folder("vitals").resolve("mitdb")::resolve);
    return Stream.concat(vitals("bidmc", "_Numerics.csv").stream(), records).toList();
  }

  private static List<Path> filesOf(Path folder) throws IOException {
    try (Stream<Path> files = Files.walk(folder)) {
      return files.filter(Files::isRegularFile).sorted().toList();
    }
  }

  private static Path folder(String name) {
    String data = System.getProperty(PROPERTY);
    if (data == null) {
      throw new AssertionError("the data sets: no folder given: run ./check --data FOLDER");
    }
    return Path.of(data, name).toAbsolutePath().normalize();
  }
}
