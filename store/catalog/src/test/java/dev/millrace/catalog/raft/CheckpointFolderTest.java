package dev.millrace.catalog.raft;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

final class CheckpointFolderTest {
  @TempDir Path temp;

  @Test
  void anExportCopiesNoTableAndNoBlob() throws IOException {
    Path checkpoint = Files.createDirectories(temp.resolve("checkpoints/1_5"));
    List<String> names = List.of("1.sst", "2.blob", "CURRENT");
    for (String name : names) {
      Files.writeString(checkpoint.resolve(name), name);
    }
    Path target = temp.resolve("export");

    assertThat(new CheckpointFolder(temp.resolve("checkpoints")).export(target)).isPresent();

    for (String name : names) {
      assertThat(target.resolve(name)).hasContent(name);
      assertThat(Files.isSameFile(checkpoint.resolve(name), target.resolve(name)))
          .as(name)
          .isEqualTo(!name.equals("CURRENT"));
    }
    assertThat(CatalogFiles.list(temp)).containsExactly(temp.resolve("checkpoints"), target);
  }
}
