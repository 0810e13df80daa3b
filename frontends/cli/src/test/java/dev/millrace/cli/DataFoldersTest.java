package dev.millrace.cli;

import static org.assertj.core.api.Assertions.assertThat;

import dev.millrace.cli.Shell.Outcome;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// No command reads or changes the inside of a home or a disk.
final class DataFoldersTest {
  private static final String DISK = "millrace disk\nversion 1\n";

  @TempDir Path folder;
  private Shell shell;
  private Map<Path, String> before = Map.of();

  @BeforeEach
  void begin() throws IOException {
    shell = new Shell(folder);
    shell.run("mb", "lab");
    shell.write("big/a", "mine");
    shell.write("big/millrace/disk", DISK);
    shell.write("big/millrace/volumes/1/segment", "chunks");
    shell.write("big/other/home", "millrace home 1\n");
    shell.write("big/other/keys/master", "secret");
    Files.createSymbolicLink(folder.resolve("volumes"), folder.resolve("big/millrace/volumes"));
    Files.createSymbolicLink(folder.resolve("key"), folder.resolve("big/other/keys/master"));
    before = data();
  }

  @AfterEach
  void theDataIsUnchanged() throws IOException {
    assertThat(data()).isEqualTo(before);
  }

  private Map<Path, String> data() throws IOException {
    Map<Path, String> all = new TreeMap<>();
    for (String root : List.of("big/millrace", "big/other")) {
      try (Stream<Path> paths = Files.walk(folder.resolve(root))) {
        for (Path path : paths.toList()) {
          all.put(path, Files.isDirectory(path) ? "" : Files.readString(path));
        }
      }
    }
    return all;
  }

  @Test
  void theTokenOfALoginIsNeverUploaded() throws IOException {
    shell.write("pc/notes", "mine");
    shell.write("pc/.millrace/login", "server https://lab.example:9001\ntoken secret\nuser anna\n");
    shell.run("put", "pc/", "lab/pc/");
    assertThat(shell.run("ls", "-r", "lab/pc/").out()).contains("notes").doesNotContain("login");
  }

  @Test
  void aSyncDownNeitherDeletesNorOverwritesThem() {
    shell.store("lab", "u/b", "new");
    shell.store("lab", "u/millrace/volumes/1/segment", "stale");
    shell.store("lab", "u/millrace.txt", "before the folder");
    shell.store("lab", "u/z", "after the folder");
    Outcome outcome = shell.run("sync", "--delete", "mr://lab/u", "big");
    assertThat(outcome.status()).as(outcome.err()).isZero();
    assertThat(outcome.err().lines())
        .satisfiesExactly(
            line -> assertThat(line).endsWith("millrace: a Millrace disk: skipped"),
            line -> assertThat(line).endsWith("other: a Millrace home: skipped"));
    assertThat(folder.resolve("big").toFile().list())
        .containsExactlyInAnyOrder("b", "millrace", "millrace.txt", "other", "z");
  }

  @Test
  void aSyncUpStoresNothingOfThemAndRemovesNothingInTheirPlace() {
    shell.store("lab", "all/gone", "old");
    shell.store("lab", "all/other/report", "stored before the folder became a home");
    Outcome outcome = shell.run("sync", "--delete", "big", "mr://lab/all");
    assertThat(outcome.status()).as(outcome.err()).isZero();
    assertThat(outcome.err()).contains("a Millrace disk: skipped", "a Millrace home: skipped");
    assertThat(shell.keys("lab")).containsExactly("all/a", "all/other/report");
  }

  @Test
  void linksInAFolderAreNotFollowedIntoThem() throws IOException {
    shell.write("dir/a", "1");
    Files.createSymbolicLink(folder.resolve("dir/file"), folder.resolve("key"));
    Files.createSymbolicLink(folder.resolve("dir/sub"), folder.resolve("volumes"));
    assertThat(shell.run("put", "dir", "lab/").err())
        .contains("file: a link into the Millrace home", "sub: a link into the Millrace disk");
    assertThat(shell.keys("lab")).containsExactly("dir/a");
    assertThat(shell.run("put", "--links", "keep", "dir", "lab/").status()).isZero();
    assertThat(shell.keys("lab")).containsExactly("dir/a", "dir/file", "dir/sub");
  }

  @Test
  void aPathThatIsNamedIsRefused() throws IOException {
    shell.store("lab", "u/segment", "stale");
    Files.createSymbolicLink(folder.resolve("link"), Path.of("big/a"));
    shell.run("put", "--links", "keep", "link", "lab/link");
    for (String line :
        List.of(
            "put big/other lab/",
            "put big/other/keys/ lab/",
            "put big/other/keys/master lab/",
            "put key lab/",
            "put volumes lab/",
            "sync volumes mr://lab/v",
            "sync --delete mr://lab/u big/millrace",
            "sync --delete mr://lab/u volumes/1",
            "sync --delete mr://lab/u volumes/../volumes/new",
            "get lab/u/segment -o big/other/keys/master",
            "get lab/u/segment -o key",
            "get lab/u/segment -o volumes/1/",
            "get lab/u/ -o missing/../volumes/1",
            "get lab/u/ -o big/other/new/deep",
            "get lab/link -o big/other/keys/master",
            "run count key",
            "run count big/a -o key",
            "run count big/a -o volumes/1/new",
            "run --ship key --exec cat big/a")) {
      Outcome outcome = shell.run(line.split(" ", -1));
      assertThat(outcome.err()).as(line).contains("skipped, because it belongs to the Millrace");
      assertThat(outcome.status()).as(line).isNotZero();
    }
    assertThat(shell.keys("lab")).containsExactly("link", "u/segment");
  }

  @Test
  void aGetOfAFolderLeavesOutTheKeysThatLeadIntoThem() throws IOException {
    Files.createSymbolicLink(folder.resolve("big/near"), Path.of("millrace/volumes"));
    for (String key : List.of("millrace/disk", "near/1/segment", "other/new/file", "z")) {
      shell.store("lab", "u/" + key, "stale");
    }
    Outcome outcome = shell.run("get", "lab/u/", "-o", "big");
    assertThat(outcome.status()).isNotZero();
    assertThat(outcome.err().lines().filter(line -> line.contains("skipped"))).hasSize(3);
    assertThat(folder.resolve("big/z")).hasContent("stale");
  }

  @Test
  void aDiskThatIsInTheStoreAlreadyComesBackWhole() {
    shell.store("lab", "old/d/a/first", "1");
    shell.store("lab", "old/d/disk", DISK);
    for (int i = 0; i < 200; i++) {
      shell.store("lab", "old/d/volumes/" + i + "/segment", "chunks");
    }
    assertThat(shell.run("get", "lab/old/", "-o", "back").out()).startsWith("read 202 files");
  }

  @Test
  void filesWithTheSameNamesAreOrdinaryFiles() throws IOException {
    shell.write("dir/home", "my notes");
    shell.write("dir/disk", "");
    shell.write("dir/identity/card", "1");
    assertThat(shell.run("put", "dir", "lab/").err()).isEmpty();
    assertThat(shell.keys("lab")).hasSize(3);
  }
}
