package dev.millrace.sandbox.os;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

@Tag("full")
final class FoldersTest {
  @TempDir Path temp;

  @Test
  void aFolderIsRemovedHoweverDeepItIs() throws Exception {
    String script =
        """
        mkdir top && cd top && touch moved-0 && mkdir moved-1 moved-2
        i=0
        while [ $i -lt 3000 ]; do mkdir folder && cd folder && touch file; i=$((i+1)); done
        """;
    assertThat(
            new ProcessBuilder("sh", "-c", script)
                .directory(temp.toFile())
                .inheritIO()
                .start()
                .waitFor())
        .isZero();
    Folders.remove(temp.resolve("top"));
    assertThat(temp).isEmptyDirectory();
  }

  /// The top is listed in several parts, while folders are moved into it.
  @Test
  void foldersThatAreNamedLikeMovedOnesAreRemoved() throws IOException {
    for (int i = 0; i < 3000; i += 2) {
      Files.createDirectories(temp.resolve("top/moved-" + i + "/moved-0"));
    }
    Files.createDirectories(temp.resolve("top/moved-01/a"));
    Folders.remove(temp.resolve("top"));
    assertThat(temp).isEmptyDirectory();
  }

  @Test
  void linksAreNotFollowedAndFoldersWithoutRightsAreRemoved() throws IOException {
    Path kept = Files.createDirectory(temp.resolve("kept"));
    Files.writeString(kept.resolve("file"), "");
    Path top = Files.createDirectory(temp.resolve("top"));
    Files.createSymbolicLink(top.resolve("link"), kept);
    Path closed = Files.createDirectories(top.resolve("closed/in"));
    Files.writeString(closed.resolve("file"), "");
    Files.setPosixFilePermissions(closed, PosixFilePermissions.fromString("---------"));
    Folders.remove(top);
    Folders.remove(temp.resolve("not there"));
    assertThat(top).doesNotExist();
    assertThat(kept.resolve("file")).exists();
  }
}
