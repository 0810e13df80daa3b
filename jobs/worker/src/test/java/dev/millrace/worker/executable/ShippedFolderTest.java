package dev.millrace.worker.executable;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.zip.ZipEntry;
import java.util.zip.ZipOutputStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

final class ShippedFolderTest {
  @TempDir private Path folder;

  private void unpack(String... names) throws IOException {
    Path archive = folder.resolve("archive");
    try (ZipOutputStream zip = new ZipOutputStream(Files.newOutputStream(archive))) {
      for (String name : names) {
        zip.putNextEntry(new ZipEntry(name));
        zip.write(name.getBytes(UTF_8));
      }
    }
    ShippedFolder.unpack("kit/", archive, folder.resolve("kit"));
  }

  @Test
  void itsFilesCanBeExecuted() throws IOException {
    unpack("bin/tool", "data");

    assertThat(folder.resolve("kit/bin/tool")).isExecutable().hasContent("bin/tool");
    assertThat(folder.toFile().list()).containsExactlyInAnyOrder("archive", "kit");
  }

  @Test
  void aWrongArchiveLeavesNothing() {
    assertThatThrownBy(() -> unpack("a", "../b")).hasMessageContaining("'../b' leads out of it");
    assertThatThrownBy(() -> unpack("a", "a/b"))
        .hasMessageContaining("not a ZIP archive of a folder");

    assertThat(folder.toFile().list()).containsExactly("archive");
  }
}
