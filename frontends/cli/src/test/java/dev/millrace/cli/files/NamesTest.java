package dev.millrace.cli.files;

import static org.assertj.core.api.Assertions.assertThat;

import dev.millrace.cli.Shell;
import dev.millrace.cli.Shell.Outcome;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// What a name stands for, the same in every command.
final class NamesTest {
  private static final List<String> KEYS =
      List.of("pre/a", "pre/a-other/y", "pre/a/x", "pre/a/sub/z.log", "pre/ab", "top.log", "x*");

  @TempDir Path folder;
  private Shell shell = new Shell(Path.of(""));

  @BeforeEach
  void open() {
    shell = new Shell(folder);
    KEYS.forEach(key -> shell.store("box", key, key));
    shell.millrace.catalog.pageEntries(2);
  }

  private List<String> left(String name) throws IOException {
    try (Stream<Path> paths = Files.walk(folder.resolve(name))) {
      return paths
          .filter(Files::isRegularFile)
          .map(path -> folder.resolve(name).relativize(path).toString())
          .sorted()
          .toList();
    }
  }

  private List<String> listed(String... words) {
    List<String> names = new java.util.ArrayList<>();
    String[] command =
        Stream.of(Stream.of("ls", "--json"), Stream.of(words))
            .flatMap(part -> part)
            .toArray(String[]::new);
    shell
        .run(command)
        .json()
        .forEach(line ->
            names.add(
                line.has("key") ? line.get("key").asString() : line.get("prefix").asString()));
    return names;
  }

  private List<String> keys() {
    return listed("-r", "box");
  }

  @Test
  void removingATreeLeavesWhatOnlyBeginsWithTheSameCharacters() {
    Outcome outcome = shell.run("rm", "-r", "box/pre/a");
    assertThat(outcome.status()).isZero();
    assertThat(outcome.out()).isEqualTo("removed 3 objects\n");
    assertThat(keys()).containsExactly("pre/a-other/y", "pre/ab", "top.log", "x*");
  }

  @Test
  void removingSaysWhatItWouldDoAndDoesNothing() {
    Outcome outcome = shell.run("rm", "-r", "--dry-run", "box/pre/a/");
    assertThat(outcome.out())
        .isEqualTo(
            """
            would remove mr://box/pre/a/sub/z.log
            would remove mr://box/pre/a/x
            would remove 2 objects
            """);
    assertThat(shell.run("rm", "-n", "box/top.log").out())
        .isEqualTo("would remove mr://box/top.log\nwould remove 1 object\n");
    assertThat(shell.run("rm", "-n", "box/none").status()).isEqualTo(1);
    assertThat(shell.run("rm", "-rn", "--versions", "box/top.log").out())
        .endsWith("would destroy 1 version\n");
    assertThat(
            shell.run("rm", "-n", "box/top.log", "--json").json().get(0).get("dryRun").asBoolean())
        .isTrue();
    assertThat(keys()).hasSameElementsAs(KEYS);
  }

  @Test
  void destroyingTheVersionsOfATreeLeavesOthers() {
    shell.run("rm", "box/pre/a");
    Outcome outcome = shell.run("rm", "-r", "--versions", "box/pre/a");
    assertThat(outcome.out()).isEqualTo("destroyed 4 versions\n");
    assertThat(listed("-r", "--versions", "box"))
        .containsExactly("pre/a-other/y", "pre/ab", "top.log", "x*");
  }

  @Test
  void whatIsNotThereIsAFailureAndTheRestIsDone() {
    Outcome outcome = shell.run("rm", "-r", "box/none", "box/p", "box/top.log", "box/y*");
    assertThat(outcome.status()).isEqualTo(1);
    assertThat(outcome.err().lines())
        .containsExactly(
            "millrace: box/none: no such object: run 'millrace ls box' to list the bucket",
            "millrace: box/p: no such object: run 'millrace ls box' to list the bucket",
            "millrace: box/y*: no such objects, nothing matches this pattern: run 'millrace ls box' to list the bucket");
    assertThat(outcome.out()).isEqualTo("removed 1 object\n");
    assertThat(shell.run("rm", "box/pre").err())
        .isEqualTo("millrace: box/pre: no such object: add --recursive if you meant the folder\n");
    for (String[] command :
        new String[][] {
          {"ls", "box/none"},
          {"ls", "box/pre/a/n"},
          {"ls", "-r", "box/none/"},
          {"ls", "box/y*"},
          {"get", "box/none/", "-o", "out"},
          {"get", "-r", "box/none", "-o", "out"},
          {"get", "box/y*", "-o", "out"},
          {"get", "box/none"},
          {"run", "count", "mr://box/none"},
          {"ls", "box/x*", "--exclude", "x?"}
        }) {
      Outcome nothing = shell.run(command);
      assertThat(nothing.status()).as(String.join(" ", command)).isEqualTo(1);
      assertThat(nothing.err().lines()).as(String.join(" ", command)).hasSize(1);
    }
    assertThat(folder.resolve("out")).doesNotExist();
    assertThat(shell.run("mb", "empty").status()).isZero();
    assertThat(shell.run("ls", "empty").status()).isZero();
  }

  @Test
  void listsAnObjectAndItsFolder() {
    assertThat(listed("box/pre/a")).containsExactly("pre/a", "pre/a/sub/", "pre/a/x");
    assertThat(listed("box/pre/a/")).containsExactly("pre/a/sub/", "pre/a/x");
    assertThat(listed("-r", "box/pre/a")).containsExactly("pre/a", "pre/a/sub/z.log", "pre/a/x");
    assertThat(listed("box/pre")).containsExactly("pre/a", "pre/a-other/", "pre/a/", "pre/ab");
  }

  @Test
  void listsByWildcards() {
    assertThat(listed("box/pre/a*")).containsExactly("pre/a", "pre/a-other/", "pre/a/", "pre/ab");
    assertThat(listed("box/pre/a?")).containsExactly("pre/ab");
    assertThat(listed("box/*/a")).containsExactly("pre/a", "pre/a/");
    assertThat(listed("box/**.log")).containsExactly("pre/a/sub/z.log", "top.log");
    assertThat(listed("box/pre/a*/")).containsExactly("pre/a-other/y", "pre/a/sub/", "pre/a/x");
    assertThat(listed("-r", "box", "--include", "*.log", "--exclude", "sub"))
        .containsExactly("top.log");
    assertThat(shell.run("ls", "box/p*", "--delimiter", "-").status()).isEqualTo(2);
  }

  @Test
  void aNameThatIsThereIsItselfAlsoWithAStar() throws IOException {
    shell.store("box", "xy", "other");
    assertThat(shell.run("get", "box/x*").out()).isEqualTo("x*");
    assertThat(listed("box/x*")).containsExactly("x*");
    assertThat(listed("box", "--include", "x*")).containsExactly("x*", "xy");
    assertThat(shell.run("rm", "box/x*").out()).isEqualTo("removed 1 object\n");
    assertThat(shell.run("get", "box/x*", "-o", "out").out()).isEqualTo("read 1 file, 5 B\n");
    assertThat(left("out")).containsExactly("xy");
    shell.store("box", "d?/in", "1");
    shell.store("box", "de/in", "2");
    assertThat(listed("-r", "box/d?")).containsExactly("d?/in");
    assertThat(shell.run("put", folder.resolve("out/xy").toString(), "box/new*").status()).isZero();
    assertThat(shell.stored("box", "new*")).isEqualTo("other");
  }

  @Test
  void getsATreeIntoAFolderOrUnderANewName() throws IOException {
    shell.run("rm", "box/pre/a");
    assertThat(shell.run("get", "-r", "box/pre/a", "-o", "new").status()).isZero();
    assertThat(left("new")).containsExactly("sub/z.log", "x");
    assertThat(shell.run("get", "-r", "box/pre/a", "-o", "into/").status()).isZero();
    assertThat(left("into")).containsExactly("a/sub/z.log", "a/x");
    assertThat(shell.run("get", "-r", "box/pre/a", "-o", "new").status()).isZero();
    assertThat(left("new")).containsExactly("a/sub/z.log", "a/x", "sub/z.log", "x");
    assertThat(shell.run("get", "box/pre/a/", "-o", "under/").status()).isZero();
    assertThat(left("under")).containsExactly("sub/z.log", "x");
    assertThat(shell.run("get", "-r", "box/top.log", "-o", "file").status()).isZero();
    assertThat(folder.resolve("file")).hasContent("top.log");
  }

  @Test
  void anS3UrlIsRefusedWithTheFormToUse() {
    for (String command : List.of("ls", "cat", "get", "rm")) {
      Outcome outcome = shell.run(command, "s3://box/top.log");
      assertThat(outcome.err()).contains("use mr://BUCKET/KEY");
      assertThat(outcome.status()).isEqualTo(shell.run(command, "s3:/box/top.log").status());
    }
  }

  @Test
  void getsByWildcardsWithTheNamesFromTheFirstOneOn() throws IOException {
    assertThat(shell.run("get", "box/pre/**.log", "-o", "logs").status()).isZero();
    assertThat(left("logs")).containsExactly("a/sub/z.log");
    assertThat(shell.run("get", "-r", "box", "--include", "*.log", "-o", "all").status()).isZero();
    assertThat(left("all")).containsExactly("pre/a/sub/z.log", "top.log");
    assertThat(shell.run("get", "box/pre/*").status()).isEqualTo(2);
    assertThat(shell.run("get", "box/top.log", "--include", "*").status()).isEqualTo(2);
  }

  @Test
  void anObjectThatIsAFolderTooIsNamed() throws IOException {
    Outcome outcome = shell.run("get", "-r", "box/pre/a", "-o", "new");
    assertThat(outcome.status()).isEqualTo(1);
    assertThat(outcome.err())
        .isEqualTo(
            "millrace: mr://box/pre/a: a file and a folder share this name, which isn't possible on a local disk: download the file separately\n");
    assertThat(left("new")).containsExactly("sub/z.log", "x");
  }

  @Test
  void removesByWildcards() {
    assertThat(shell.run("rm", "box/pre/a*").out()).isEqualTo("removed 2 objects\n");
    assertThat(keys())
        .containsExactly("pre/a-other/y", "pre/a/sub/z.log", "pre/a/x", "top.log", "x*");
    assertThat(shell.run("rm", "-r", "box/pre/a*", "--exclude", "*.log").out())
        .isEqualTo("removed 2 objects\n");
    assertThat(keys()).containsExactly("pre/a/sub/z.log", "top.log", "x*");
  }

  @Test
  void runsOverWhatFits() {
    shell.millrace.catalog.pageEntries(1000);
    assertThat(shell.run("run", "count", "mr://box/**.log").out())
        .contains("mr://box/pre/a/sub/z.log", "mr://box/top.log")
        .doesNotContain("pre/ab");
    assertThat(shell.run("run", "count", "mr://box", "--exclude", "*.log", "--exclude=pre").out())
        .contains("mr://box/x*")
        .doesNotContain("pre", ".log");
    assertThat(shell.run("run", "count", "mr://box/x*", "-o", "mr://box/x*").status()).isEqualTo(2);
    assertThat(shell.run("run", "count", "mr://box/*.log", "-o", "mr://box/top.log").status())
        .isEqualTo(2);
  }

  @Test
  void aSlashAfterTheTargetMeansIntoWithAnyNumberOfSources() throws IOException {
    shell.write("one/x", "1");
    shell.write("two/y", "2");
    shell.run("mb", "lab");
    shell.run("put", "one", "lab/z/");
    assertThat(shell.keys("lab")).containsExactly("z/one/x");
    shell.run("put", "one", "two", "lab/z/");
    assertThat(shell.keys("lab")).containsExactly("z/one/x", "z/two/y");
    shell.run("put", "one", "lab");
    shell.run("put", "one", "lab/new");
    shell.run("put", "one/", "lab/under/");
    shell.run("put", "one/.", "two/", "lab/both/");
    assertThat(shell.keys("lab"))
        .containsExactly("both/x", "both/y", "new/x", "one/x", "under/x", "z/one/x", "z/two/y");
  }

  @Test
  void twoSourcesOfOneNameAreRefusedBeforeAnythingIsStored() throws IOException {
    shell.write("a/x", "1");
    shell.write("b/x", "2");
    shell.write("c/d/x", "3");
    shell.write("e/d/y", "4");
    shell.run("mb", "lab");
    for (String[] sources :
        new String[][] {
          {"a/x", "b/x"}, {"a/x", "a/x"}, {"c/d", "e/d"}, {"a/", "b/"}, {"a/", "b/x"}, {"b", "b"}
        }) {
      String[] command =
          Stream.of(Stream.of("put"), Stream.of(sources), Stream.of("lab/"))
              .flatMap(part -> part)
              .toArray(String[]::new);
      Outcome outcome = shell.run(command);
      assertThat(outcome.status()).as(String.join(" ", command)).isEqualTo(2);
      assertThat(outcome.err()).contains("would both be stored as mr://lab/");
      assertThat(shell.keys("lab")).isEmpty();
    }
    assertThat(shell.run("put", "c/", "e/", "lab/").status()).isZero();
    assertThat(shell.keys("lab")).containsExactly("d/x", "d/y");
  }

  @Test
  void emptyFoldersAreMentioned() throws IOException {
    Files.createDirectories(folder.resolve("tree/empty/er"));
    shell.write("tree/x", "1");
    shell.run("mb", "lab");
    Outcome outcome = shell.run("put", "tree", "lab");
    assertThat(outcome.status()).isZero();
    assertThat(outcome.err())
        .isEqualTo("millrace: " + folder.resolve("tree/empty/er") + ": an empty folder: skipped\n");
    Outcome empty = shell.run("put", "tree/empty/er", "lab");
    assertThat(empty.err()).contains("an empty folder: skipped");
    assertThat(empty.out()).isEqualTo("stored 0 files, 0 B\n");
  }

  @Test
  void putStoresOfAFolderWhatItsPatternsSay() throws IOException {
    shell.write("tree/a.csv", "1");
    shell.write("tree/a.tmp", "2");
    shell.write("tree/raw/b.csv", "3");
    shell.write("tree/old/c.csv", "4");
    shell.run("mb", "lab");
    shell.run("put", "tree", "lab/", "--include", "*.csv", "--exclude", "old");
    assertThat(shell.keys("lab")).containsExactly("tree/a.csv", "tree/raw/b.csv");
    // A path begins with the name of what was named, as in the store.
    shell.run("put", "tree", "lab/new", "--include", "/tree/*.csv");
    shell.run("put", "tree/", "lab/in", "--include", "/*.csv");
    assertThat(shell.keys("lab"))
        .containsExactly("in/a.csv", "new/a.csv", "tree/a.csv", "tree/raw/b.csv");
    shell.run("put", "tree/a.csv", "tree/a.tmp", "tree/raw", "lab/z/", "--exclude=*.tmp");
    assertThat(shell.keys("lab")).contains("z/a.csv", "z/raw/b.csv").doesNotContain("z/a.tmp");
  }

  @Test
  void whatIsExcludedFromAPutIsNeitherReadNorMissed() throws IOException {
    shell.write("tree/x", "1");
    Files.createDirectories(folder.resolve("tree/empty"));
    Files.createSymbolicLink(folder.resolve("tree/dangling"), Path.of("nothing"));
    shell.run("mb", "lab");
    Outcome outcome = shell.run("put", "tree", "lab", "--exclude=dangling", "--exclude=empty/");
    assertThat(outcome.err()).isEmpty();
    assertThat(outcome.out()).isEqualTo("stored 1 file, 1 B\n");
    // So two sources may have something in common that is left out.
    shell.write("other/x", "2");
    shell.write("other/y", "3");
    Outcome both = shell.run("put", "tree/", "other/", "lab/both/", "--include", "y");
    assertThat(both.status()).isEqualTo(1);
    assertThat(both.err()).contains("tree: nothing matches --include and --exclude");
    assertThat(shell.keys("lab")).containsExactly("both/y", "tree/x");
  }

  @Test
  void patternsChooseAmongManyInPutAndCopyToo() throws IOException {
    shell.write("one", "1");
    shell.run("mb", "lab");
    for (String[] command :
        new String[][] {
          {"put", "one", "lab/", "--include", "*"},
          {"cp", "box/top.log", "lab/", "--include", "*"},
          {"mv", "box/top.log", "lab/", "--exclude", "*"}
        }) {
      Outcome outcome = shell.run(command);
      assertThat(outcome.status()).as(command[0]).isEqualTo(2);
      assertThat(outcome.err()).contains("--include and --exclude only apply to multiple files");
    }
    assertThat(shell.keys("lab")).isEmpty();
    assertThat(shell.keys("box")).contains("top.log");
  }

  @Test
  void aNameThatStandsForNothingIsExplainedAlikeInAllCommands() {
    for (String command : new String[] {"get", "cat", "rm"}) {
      Outcome outcome = shell.run(command, "box/pre");
      assertThat(outcome.status()).isEqualTo(1);
      assertThat(outcome.err()).contains("no such object: add --recursive if you meant the folder");
    }
    for (String command : new String[] {"cp", "mv"}) {
      Outcome outcome = shell.run(command, "box/pre", "box/other");
      assertThat(outcome.status()).isEqualTo(1);
      assertThat(outcome.err()).contains("no such object: add --recursive if you meant the folder");
    }
    shell.run("rm", "box/top.log");
    for (String command : new String[] {"get", "cat", "cp"}) {
      Outcome outcome =
          command.equals("cp")
              ? shell.run(command, "box/top.log", "box/other")
              : shell.run(command, "box/top.log");
      assertThat(outcome.status()).isEqualTo(1);
      assertThat(outcome.err()).contains("box/top.log").contains("it was deleted");
    }
  }

  @Test
  void severalSourcesOfGetGoIntoAFolder() throws IOException {
    Outcome outcome = shell.run("get", "box/top.log", "box/pre/a/", "box/none", "-o", "into/");
    assertThat(outcome.status()).isEqualTo(1);
    assertThat(outcome.err()).contains("box/none: no such object");
    assertThat(left("into")).containsExactly("sub/z.log", "top.log", "x");
    assertThat(shell.run("get", "-r", "box/pre/a", "box/pre/ab", "-o", "into").status())
        .isEqualTo(1);
    Outcome twice = shell.run("get", "box/pre/a/*", "box/pre/a/x", "-o", "twice/");
    assertThat(twice.status()).isEqualTo(1);
    assertThat(twice.err()).contains("box/pre/a/x is written to x too");
    assertThat(left("twice")).containsExactly("x");
    Outcome name = shell.run("get", "box/top.log", "box/pre/ab", "-o", "new");
    assertThat(name.status()).isEqualTo(2);
    assertThat(name.err()).contains("use -o new/");
    assertThat(shell.run("get", "box/top.log", "box/pre/ab").err()).contains("use cat");
  }
}
