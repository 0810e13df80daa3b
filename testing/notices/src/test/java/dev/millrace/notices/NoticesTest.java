package dev.millrace.notices;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;
import java.util.zip.ZipEntry;
import java.util.zip.ZipOutputStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.ObjectMapper;

/// The notices of the real jars, and what fails the build.
final class NoticesTest {
  private static final Path RECORDS = Path.of("../notices").toAbsolutePath().normalize();
  private static final Path LIB = RECORDS.resolve("../../node/target/millrace/lib");

  @TempDir Path temp;

  @Test
  void everyBundledJarHasItsLicence() throws IOException {
    new Notices(RECORDS).write(LIB, runtime(), "1.2.3", temp);

    assertThat(Files.readString(temp.resolve("THIRD-PARTY-NOTICES.txt")))
        .contains(
            "GNU LESSER GENERAL PUBLIC LICENSE",
            "Mozilla Public License Version 2.0",
            "Stichting DuckDB Foundation",
            "contains LevelDB",
            "Leon Sorokin",
            "the terms of zlib",
            "\"CLASSPATH\" EXCEPTION")
        .doesNotContain("<copyright>");
    JsonNode bom = new ObjectMapper().readTree(temp.resolve("sbom.cdx.json").toFile());
    try (Stream<Path> jars = Files.list(LIB)) {
      List<String> described =
          bom.path("components")
              .valueStream()
              .filter(it -> it.has("group"))
              .map(it -> it.path("name").asString() + "-" + it.path("version").asString() + ".jar")
              .toList();
      assertThat(jars.map(jar -> String.valueOf(jar.getFileName())))
          .filteredOn(name -> !name.startsWith("millrace-"))
          .containsExactlyInAnyOrderElementsOf(described);
    }
    assertThat(bom.findValuesAsString("cpe"))
        .containsExactly(
            "cpe:2.3:a:oracle:openjdk:" + System.getProperty("java.version") + ":*:*:*:*:*:*:*");
    assertThat(bom.findValuesAsString("purl"))
        .as("what is shaded")
        .anyMatch(purl -> purl.startsWith("pkg:maven/io.netty/netty-handler@4."))
        .anyMatch(purl -> purl.startsWith("pkg:maven/io.grpc/grpc-core@1."));
  }

  @ParameterizedTest
  @CsvSource({
    "other-1.0.jar, known, Apache-2.0, other-1.0.jar: its licence is unknown",
    "known-1.10.jar, known, Apache-2.0, only the series 1.1 was examined",
    "known-1.1.5.jar, hidden, Apache-2.0, it contains org.example:hidden",
    "known-1.1.5.jar, known, SSPL-1.0, the licence SSPL-1.0 is unknown",
    "known-1.1.5.jar, known, '', names no licence",
    "known-1.1.5.jar, known, MIT, MIT asks for its copyright"
  })
  void unknownTermsFailTheBuild(String jar, String inside, String licence, String message)
      throws IOException {
    Files.writeString(
        temp.resolve("libraries.toml"),
        "[Known]\njars = ['org.example:known']\nseries = '1.1'\nlicence = '" + licence + "'\n");
    Files.createSymbolicLink(temp.resolve("licences"), RECORDS.resolve("licences"));
    Path lib = Files.createDirectory(temp.resolve("lib"));
    try (var zip = new ZipOutputStream(Files.newOutputStream(lib.resolve(jar)))) {
      zip.putNextEntry(new ZipEntry("META-INF/maven/org.example/" + inside + "/pom.properties"));
      zip.write(("groupId=org.example\nartifactId=" + inside).getBytes(UTF_8));
    }
    Path runtime = runtime();

    assertThatThrownBy(() -> new Notices(temp).write(lib, runtime, "1", temp))
        .isInstanceOf(UnknownLicence.class)
        .hasMessageContaining(message);
    assertThat(temp.resolve("sbom.cdx.json")).doesNotExist();
  }

  @Test
  void aRuntimeWithOtherTermsFailsTheBuild() {
    assertThatThrownBy(() -> JavaRuntime.describe(temp)).hasMessageContaining("build of OpenJDK");
  }

  private Path runtime() throws IOException {
    Path base = Files.createDirectories(temp.resolve("runtime/legal/java.base"));
    Files.writeString(base.resolve("ASSEMBLY_EXCEPTION"), "an exception");
    Files.writeString(base.resolve("zlib.md"), "the terms of zlib");
    return temp.resolve("runtime");
  }
}
