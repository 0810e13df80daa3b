package dev.millrace.cli.jobs;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.millrace.base.MillraceException;
import dev.millrace.cli.Shell;
import dev.millrace.client.Files;
import dev.millrace.client.archive.FolderZip;
import dev.millrace.model.BucketName;
import dev.millrace.model.ObjectKey;
import dev.millrace.model.ObjectRef;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.file.Path;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.zip.ZipEntry;
import java.util.zip.ZipException;
import java.util.zip.ZipFile;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// Tests the archive of `client` here, where a whole store in memory is at hand.
final class FolderZipTest {
  private static final BucketName LAB = new BucketName("lab");

  @TempDir Path folder;

  @Test
  void everyFileGetsASafeNameOfItsOwn() throws IOException {
    Shell shell = new Shell(folder);
    for (String path :
        List.of("../up", "_/up", "/root", "a", "a/b", "C:\\x", "line\nbreak", "é/.. /ü", "end/")) {
      shell.store("lab", "d/" + path, path);
    }
    shell.store("lab", "d/marker/", "");
    shell.store("lab", "d-beside", "no");
    try (FolderZip zip =
        FolderZip.of(shell.millrace.files(), LAB, "d/", List.of(), List.of("d/"))) {
      write(zip);
    }
    assertThat(read())
        .isEqualTo(
            Map.of(
                "_/up (2)", "../up",
                "_/up", "_/up",
                "_/root", "/root",
                "a (3)", "a",
                "a/b", "a/b",
                "C__x", "C:\\x",
                "line_break", "line\nbreak",
                "é/_/ü", "é/.. /ü",
                "marker/", "",
                "end/_", "end/"));
  }

  @Test
  void anArchiveThatLacksAFileCannotBeOpened() {
    Shell shell = new Shell(folder);
    shell.store("lab", "a", Shell.LONG);
    shell.store("lab", "b", "b");
    Files files = shell.millrace.files();
    try (FolderZip zip = FolderZip.of(files, LAB, "", List.of(), List.of(""))) {
      files.destroy(files.stat(ObjectRef.current(LAB, new ObjectKey("b"))).ref());
      assertThatThrownBy(() -> write(zip)).isInstanceOf(MillraceException.class);
    }
    assertThatThrownBy(this::read).isInstanceOf(ZipException.class);
  }

  private void write(FolderZip zip) throws IOException {
    try (OutputStream out = java.nio.file.Files.newOutputStream(folder.resolve("out.zip"))) {
      zip.writeTo(out);
    }
  }

  private Map<String, String> read() throws IOException {
    Map<String, String> contents = new HashMap<>();
    try (ZipFile zip = new ZipFile(folder.resolve("out.zip").toFile())) {
      for (ZipEntry entry : Collections.list(zip.entries())) {
        contents.put(entry.getName(), new String(zip.getInputStream(entry).readAllBytes(), UTF_8));
      }
    }
    return contents;
  }
}
