package dev.millrace.notices;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;

/// Writes `THIRD-PARTY-NOTICES.txt` and `sbom.cdx.json` for a package.
///
/// Maven plug-ins wouldn't do, because POMs don't mention the native libraries inside DuckDB and
/// RocksDB, the Java runtime, or the copyright lines.
///
/// @param records the folder with `libraries.toml` and `licences`
record Notices(Path records) {
  /// Takes the folder of the records, the unpacked package and its version.
  static void main(String[] arguments) throws IOException {
    Path stage = Path.of(arguments[1]);
    try {
      new Notices(Path.of(arguments[0]))
          .write(stage.resolve("lib"), stage.resolve("runtime"), arguments[2], stage);
    } catch (UnknownLicence e) {
      System.err.println("package: " + e.getMessage()); // NOLINT: a program of its own
      System.exit(1); // NOLINT: a program of its own
    }
  }

  /// Writes both files into `output`, or none.
  void write(Path lib, Path runtime, String version, Path output) throws IOException {
    var libraries = new Libraries(records.resolve("libraries.toml"));
    List<Component> components = new ArrayList<>();
    try (Stream<Path> files = Files.list(lib)) {
      for (Path jar : files.sorted().toList()) {
        if (!String.valueOf(jar.getFileName()).startsWith("millrace-")) {
          components.add(libraries.describe(jar));
        }
      }
    }
    if (Files.exists(runtime)) { // The portable client has none.
      components.add(JavaRuntime.describe(runtime));
    }
    String notices = NoticeText.of(components, records.resolve("licences"));
    Files.writeString(output.resolve("THIRD-PARTY-NOTICES.txt"), notices);
    Files.writeString(output.resolve("sbom.cdx.json"), Sbom.of(version, components));
  }
}
