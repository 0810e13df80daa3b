package dev.millrace.cli.files;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import dev.millrace.cli.Shell;
import dev.millrace.cli.Shell.Outcome;
import dev.millrace.client.Files.PutRequest;
import dev.millrace.model.BucketName;
import dev.millrace.model.FileAttributes;
import dev.millrace.model.ObjectKey;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.nio.file.attribute.FileTime;
import java.nio.file.attribute.PosixFilePermissions;
import java.time.Instant;
import java.util.Optional;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// What travels with a file beside its bytes.
final class AttributesTest {
  private static final Instant THEN = Instant.parse("2001-02-03T04:05:06.123456789Z");
  private static final BucketName EVIL = new BucketName("evil");

  @TempDir Path folder;
  private Shell shell;

  @BeforeEach
  void makeBuckets() {
    shell = new Shell(folder);
    shell.run("mb", "box", "evil");
  }

  private Path file(String name, String mode) throws IOException {
    Path path = folder.resolve(name);
    Files.createDirectories(path.getParent());
    Files.writeString(path, "bytes of " + name);
    Files.setPosixFilePermissions(path, PosixFilePermissions.fromString(mode));
    Files.setLastModifiedTime(path, FileTime.from(THEN));
    return path;
  }

  private static void isAsItWas(Path path, String mode) throws IOException {
    assertThat(Files.getLastModifiedTime(path).toInstant()).isEqualTo(THEN);
    assertThat(PosixFilePermissions.toString(Files.getPosixFilePermissions(path))).isEqualTo(mode);
  }

  /// Stores a link that only an attacker or another program would store.
  private void storeLink(String key, String target) {
    FileAttributes link =
        new FileAttributes(FileAttributes.Kind.LINK, Optional.of(THEN), Optional.empty(), false);
    var _ =
        shell
            .millrace
            .files()
            .put(
                PutRequest.of(EVIL, new ObjectKey(key)).with(link),
                new ByteArrayInputStream(target.getBytes(UTF_8)));
  }

  @Test
  void timeAndModeOfAFileComeBack() throws IOException {
    file("run.sh", "rwxr-x--x");
    shell.run("put", "run.sh", "box/");
    assertThat(shell.run("get", "box/run.sh", "-o", "back.sh").status()).isZero();
    isAsItWas(folder.resolve("back.sh"), "rwxr-x--x");
    assertThat(shell.run("stat", "box/run.sh").out()).contains("mode      0751\n");
    assertThat(shell.run("stat", "--json", "box/run.sh").json().get("modified").asString())
        .isEqualTo(THEN.toString());
    assertThat(shell.run("ls", "--json", "box").json().get(0).get("mode").asString())
        .isEqualTo("0751");
  }

  @Test
  void timesAndModesOfAFolderComeBackAlsoOverReadOnlyFiles() throws IOException {
    file("dir/a", "r--r--r--");
    file("dir/sub/b", "rw-rw-rw-");
    shell.run("put", "dir/", "box");
    for (int i = 0; i < 2; i++) {
      assertThat(shell.run("get", "box/", "-o", "back").status()).isZero();
      isAsItWas(folder.resolve("back/a"), "r--r--r--");
      isAsItWas(folder.resolve("back/sub/b"), "rw-rw-rw-");
    }
  }

  @Test
  void noFileComesBackAsOneThatRunsAsSomebodyElse() throws Exception {
    Path tool = file("tool", "rwxr-xr-x");
    assertThat(new ProcessBuilder("chmod", "6755", tool.toString()).start().waitFor()).isZero();
    Files.setLastModifiedTime(tool, FileTime.from(THEN));
    shell.run("put", "tool", "box/");
    shell.run("get", "box/tool", "-o", "back");
    assertThat((Integer) Files.getAttribute(folder.resolve("back"), "unix:mode") & 07777)
        .isEqualTo(0755);
  }

  @Test
  void aCopyKeepsThemAndAPartOfAFileHasNone() throws IOException {
    file("a", "rwx------");
    shell.run("put", "a", "box/");
    shell.run("cp", "box/a", "box/b");
    shell.run("get", "box/b", "-o", "b");
    isAsItWas(folder.resolve("b"), "rwx------");
    shell.run("get", "box/a", "--range", "0-2", "-o", "part");
    assertThat(Files.getLastModifiedTime(folder.resolve("part")).toInstant()).isAfter(THEN);
    assertThat(Files.isExecutable(folder.resolve("part"))).isFalse();
  }

  @Test
  void aStreamHasNeither() throws IOException {
    shell.input = "x".getBytes(UTF_8);
    shell.run("put", "-", "box/stream");
    assertThat(shell.run("stat", "--json", "box/stream").json().get("modified").isNull()).isTrue();
    assertThat(shell.run("get", "box/stream", "-o", "stream").status()).isZero();
    assertThat(folder.resolve("stream")).hasContent("x");
  }

  @Test
  void aFolderThatWasOnlyTouchedIsNotSentAgain() throws IOException {
    Path path = file("dir/a", "rw-r--r--");
    shell.run("put", "dir/", "box");
    int puts = shell.millrace.puts();
    Files.setLastModifiedTime(path, FileTime.from(THEN.plusSeconds(9)));
    assertThat(shell.run("put", "dir/", "box").out())
        .isEqualTo("stored 0 files, 0 B; 1 with another time or mode\n");
    assertThat(shell.millrace.puts()).isEqualTo(puts);
    assertThat(shell.run("stat", "--json", "box/a").json().get("modified").asString())
        .isEqualTo(THEN.plusSeconds(9).toString());
    assertThat(shell.run("put", "dir/", "box").out())
        .isEqualTo("stored 0 files, 0 B; 1 unchanged\n");
  }

  @Test
  void linksAreKeptWhenThatIsAskedForAlsoInACircleAndToNothing() throws IOException {
    file("dir/a", "rw-r--r--");
    Files.createSymbolicLink(folder.resolve("dir/link"), Path.of("a"));
    Files.createSymbolicLink(folder.resolve("dir/loop"), Path.of("../dir"));
    Files.createSymbolicLink(folder.resolve("dir/nothing"), Path.of("no/wörd/"));
    Outcome outcome = shell.run("put", "--links", "keep", "dir/", "box");
    assertThat(outcome.err()).isEmpty();
    assertThat(shell.run("put", "--links", "keep", "dir/", "box").out())
        .isEqualTo("stored 0 files, 0 B; 4 unchanged\n");
    assertThat(shell.run("get", "box/", "-o", "back").err()).isEmpty();
    for (String name : new String[] {"link", "loop", "nothing"}) {
      Path back = folder.resolve("back").resolve(name);
      Path there = folder.resolve("dir").resolve(name);
      assertThat(Files.readSymbolicLink(back)).isEqualTo(Files.readSymbolicLink(there));
      assertThat(Files.getLastModifiedTime(back, LinkOption.NOFOLLOW_LINKS))
          .isEqualTo(Files.getLastModifiedTime(there, LinkOption.NOFOLLOW_LINKS));
    }
    assertThat(shell.run("stat", "box/loop").out()).contains("symbolic link");
  }

  @Test
  void linksAreLeftOutWhenThatIsAskedFor() throws IOException {
    file("dir/a", "rw-r--r--");
    Files.createSymbolicLink(folder.resolve("dir/link"), Path.of("a"));
    Outcome outcome = shell.run("put", "--links=skip", "dir", "dir/link", "box/");
    assertThat(outcome.status()).isZero();
    assertThat(outcome.err().lines())
        .containsExactly(
            "millrace: " + folder.resolve("dir/link") + ": a symbolic link: skipped",
            "millrace: " + folder.resolve("dir/link") + ": a symbolic link: skipped");
    assertThat(shell.keys("box")).containsExactly("dir/a");
  }

  @Test
  void aLinkNamedByItselfIsKept() throws IOException {
    Files.createSymbolicLink(folder.resolve("link"), Path.of("/nowhere"));
    shell.run("put", "--links", "keep", "link", "box/");
    assertThat(shell.run("get", "box/link", "-o", "back").status()).isZero();
    assertThat(Files.readSymbolicLink(folder.resolve("back"))).isEqualTo(Path.of("/nowhere"));
    assertThat(shell.run("get", "box/link").out()).isEqualTo("/nowhere");
  }

  @Test
  void anUnknownWayWithLinksIsWrongUsage() {
    assertThat(shell.run("put", "--links", "eat", "x", "box/").status()).isEqualTo(2);
  }

  @Test
  void nothingIsWrittenThroughALinkThatAnEarlierGetMade() throws IOException {
    file("outside/secret", "rw-------");
    storeLink("a", folder.resolve("outside").toString());
    storeLink("secret", folder.resolve("outside/secret").toString());
    assertThat(shell.run("get", "evil/", "-o", "out").err()).isEmpty();
    shell.run("rm", "evil/a", "evil/secret");
    shell.store("evil", "a/new", "1");
    shell.store("evil", "secret", "overwritten");
    Outcome outcome = shell.run("get", "evil/", "-o", "out");
    assertThat(outcome.err()).contains("is a link that leads out of the folder");
    isAsItWas(folder.resolve("outside/secret"), "rw-------");
    assertThat(folder.resolve("outside/secret")).hasContent("bytes of outside/secret");
    assertThat(folder.resolve("outside/new")).doesNotExist();
    assertThat(folder.resolve("out/secret")).hasContent("overwritten");
    assertThat(Files.isSymbolicLink(folder.resolve("out/secret"))).isFalse();
  }

  @Test
  void nothingIsWrittenThroughALinkOfTheSameGet() throws IOException {
    Files.createDirectories(folder.resolve("outside"));
    storeLink("a", folder.resolve("outside").toString());
    storeLink("z", "a");
    storeLink("z/z", "new");
    shell.store("evil", "a/new", "1");
    shell.store("evil", "a-b", "2");
    Outcome outcome = shell.run("get", "evil/", "-o", "out");
    assertThat(outcome.status()).isEqualTo(1);
    assertThat(outcome.err()).contains("'a' is also a file").contains("'z' is also a file");
    assertThat(folder.resolve("outside")).isEmptyDirectory();
    assertThat(folder.resolve("out/a-b")).hasContent("2");
    assertThat(Files.isSymbolicLink(folder.resolve("out/a"))).isTrue();
  }

  @Test
  void aLinkThatNoFileSystemTakesIsNamed() {
    storeLink("empty", "");
    storeLink("long", "x".repeat(5000));
    storeLink("zero", "a\0b");
    Outcome outcome = shell.run("get", "evil/", "-o", "out");
    assertThat(outcome.status()).isEqualTo(1);
    assertThat(outcome.err().lines())
        .hasSize(3)
        .allMatch(line -> line.contains("can't create a link"));
  }
}
