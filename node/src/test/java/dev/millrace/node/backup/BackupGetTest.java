package dev.millrace.node.backup;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.FileTime;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// `backup ls` and `backup get -o mr://…`, as an administrator types them.
@Tag("slow")
final class BackupGetTest {
  @TempDir Path temp;

  @Test
  void aFolderGoesBackAsItWasAndAnErasureFindsItsFilesThere() throws IOException {
    var shell = new BackupShell(temp);
    shell.ok("mb lab");
    Files.writeString(temp.resolve("pulse"), "monday");
    shell.ok("put pulse lab/d/");
    shell.init("usb");
    String monday = shell.snapshot();
    Files.writeString(temp.resolve("pulse"), "tuesday");
    shell.ok("put pulse lab/d/");
    shell.snapshot();

    assertThat(shell.ok("backup ls usb lab/d/ --snapshot " + monday))
        .contains("6 B  d/pulse", "1 file");
    assertThat(shell.ok("backup ls usb lab/ --at 2999-01-01T00:00:00 --json KEY"))
        .containsPattern("\"sizeBytes\": ?7");
    assertThat(shell.fails("backup ls usb lab/ --at 2001-01-01T00:00:00"))
        .contains("there is no snapshot that old");
    shell.ok("quota lab --size 13B --files 1");
    assertThat(shell.fails("put pulse lab/more")).contains("quota");
    assertThat(shell.ok("backup get usb lab/d/ -o mr://lab/back --snapshot " + monday))
        .contains("put 1 file", "into mr://lab/back/");
    assertThat(shell.ok("cat lab/back/pulse")).isEqualTo("monday");

    String inPlace = "backup get usb lab/d/ -o mr://lab/d/ --snapshot " + monday;
    assertThat(shell.ok(inPlace + " --conflicts skip"))
        .contains("be left as they are (1): lab/d/pulse");
    assertThat(shell.ok(inPlace + " --dry-run --json"))
        .containsPattern("\"consequence\": ?\"replaced\"");
    assertThat(shell.ok(inPlace)).contains("kept as earlier versions (1): lab/d/pulse");

    for (String address : List.of("mr:/lab/d/", "MR://lab/d/", "s3://lab/d/", "https://lab/d/")) {
      shell.run("backup get usb lab/d/ -o " + address, 2);
    }
    shell.run("get lab/d/ -o s3://lab/d/", 2);
    shell.run("sync mr://lab/d/ s3://lab/d/", 2);
    shell.run("backup get usb lab/d/ -o local --dry-run", 2);
    shell.run(
        "backup get usb lab/d/ -o mr://lab/d/ --as-of 2026-01-01T00:00:00 --recovery-key-stdin", 2);
    shell.run("backup ls usb --as-of 2026-01-01T00:00:00 --recovery-key-stdin", 2);
    shell.run("backup ls usb --as-of 2026-01-01T00:00:00", 2);
    assertThat(temp.toFile().list()).doesNotContain("mr:", "MR:", "s3:", "https:", "local");
    shell.fails("backup get usb lab/typo/ -o mr://lab/d/");
    assertThat(shell.ok("backup status")).doesNotContain("typo");

    shell.ok("erase --yes lab/d/pulse");
    shell.fails("cat lab/back/pulse");
    assertThat(shell.fails("backup get usb lab/d/ -o mr://lab/d/"))
        .contains("1 left out as erased");
  }

  @Test
  void aFolderDownloadKeepsNewerLocalFiles() throws IOException {
    var shell = new BackupShell(temp);
    shell.ok("mb lab");
    shell.init("usb");
    for (String name : List.of("edited", "stale", "same")) {
      Files.writeString(temp.resolve(name), "saved");
      shell.ok("put " + name + " lab/d/");
    }
    shell.snapshot();
    Path out = Files.createDirectory(temp.resolve("out"));
    Files.writeString(out.resolve("edited"), "later");
    Files.writeString(out.resolve("same"), "saved");
    Files.setLastModifiedTime(
        Files.writeString(out.resolve("stale"), "old"), FileTime.fromMillis(0));

    assertThat(shell.fails("backup get usb lab/d/ -o out"))
        .contains("edited: kept", "--overwrite")
        .doesNotContain("same");
    assertThat(out.resolve("edited")).hasContent("later");
    assertThat(out.resolve("stale")).hasContent("saved");

    shell.ok("backup get usb lab/d/ -o out --overwrite");
    assertThat(out.resolve("edited")).hasContent("saved");

    Files.delete(out.resolve("stale"));
    Path mine = Files.writeString(Files.createDirectory(out.resolve("stale")).resolve("mine"), "x");
    assertThat(shell.fails("backup get usb lab/d/ -o out --overwrite")).contains("is a folder");
    assertThat(mine).hasContent("x");
  }
}
