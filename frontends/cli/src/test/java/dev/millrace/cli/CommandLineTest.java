package dev.millrace.cli;

import static org.assertj.core.api.Assertions.assertThat;

import dev.millrace.cli.Shell.Outcome;
import dev.millrace.cli.command.NodeAccess;
import dev.millrace.client.Admin.Finding;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import tools.jackson.databind.JsonNode;

final class CommandLineTest {
  @TempDir Path folder;
  private Shell shell = new Shell(Path.of(""));

  @BeforeEach
  void open() {
    shell = new Shell(folder);
  }

  @Test
  void gpusAreSaidToBeUnsupported() {
    assertThat(shell.run("run", "--gpus", "all", "--exec", "cat", "a").err())
        .contains("option '--gpus': GPUs are not supported");
  }

  @Test
  void wrongUsageIsOneLineAndStatusTwo() {
    assertThat(shell.run("sta", "x").err())
        .isEqualTo("millrace: sta: no such command: did you mean 'stat'? (see 'millrace help')\n");
    assertThat(shell.run("ls", "--recusive").err())
        .isEqualTo(
            "millrace: ls: unknown option '--recusive': did you mean '--recursive'? (see"
                + " 'millrace help ls')\n");
    for (String[] wrong :
        new String[][] {
          {},
          {"xyzzy"},
          {"ls", "--nothing"},
          {"ls", "one", "two"},
          {"stat"},
          {"cp", "a/b"},
          {"stat", "bucket"},
          {"rm"},
          {"mb", "box/b"},
          {"key", "turn"},
          {"disks", "remove"},
          {"disks", "add"},
          {"up", "--port", "x"},
          {"up", "--set", "x"},
          {"catalog", "restore", "--to", "noon"},
          {"catalog", "rebuild", "--to", "2026-01-01T00:00:00"},
          {"catalog", "restore", "--force"},
          {"catalog", "restore", "catalog.replaced-1"},
          {"catalog", "undo", "--force"},
          {"get", "bucket/key", "-o"},
          {"rm", "bucket/key", "--versions"},
          {"get", "/key"}
        }) {
      Outcome outcome = shell.run(wrong);
      assertThat(outcome.status()).as(String.join(" ", wrong)).isEqualTo(2);
      assertThat(outcome.err().lines()).hasSize(1);
      assertThat(outcome.err()).startsWith("millrace: ").contains("see 'millrace help");
      assertThat(outcome.out()).isEmpty();
    }
  }

  @Test
  void helpNamesEveryCommandAndExplainsEach() {
    Outcome all = shell.run("--help");
    assertThat(all.status()).isZero();
    for (String name : Commands.names()) {
      assertThat(all.out()).contains("millrace " + name);
      assertThat(shell.run("help", name).out()).contains("Usage: millrace " + name);
      assertThat(shell.run(name, "--help").out()).contains("--json");
    }
    assertThat(shell.run("help", "lss").err()).contains("did you mean 'ls'?");
    assertThat(shell.opened).isZero();
  }

  @Test
  void showsItsVersion() {
    assertThat(shell.run("--version").out()).startsWith("millrace ");
    assertThat(shell.run("version", "--json").json().has("version")).isTrue();
  }

  @Test
  void findsTheHome() {
    shell.run("ls");
    assertThat(shell.openedHome).isEqualTo(folder.resolve("home"));
    shell.run("ls", "--home", "other/../third");
    assertThat(shell.openedHome).isEqualTo(folder.resolve("third"));
    shell.run("--home", "fourth", "ls");
    assertThat(shell.openedHome).isEqualTo(folder.resolve("fourth"));
    shell.run("--home=fifth", "ls");
    assertThat(shell.openedHome).isEqualTo(folder.resolve("fifth"));
    shell.environment.clear();
    shell.environment.put("HOME", folder.toString());
    shell.run("ls");
    assertThat(shell.openedHome).isEqualTo(folder.resolve(".millrace"));
  }

  @Test
  void aHomeWithoutANameIsWrongUsage() {
    for (String[] wrong :
        new String[][] {{"--home=", "ls"}, {"ls", "--home="}, {"ls", "--home", " "}}) {
      Outcome outcome = shell.run(wrong);
      assertThat(outcome.status()).isEqualTo(2);
      assertThat(outcome.err()).contains("option '--home' needs a value").hasLineCount(1);
    }
    shell.environment.put("MILLRACE_HOME", "");
    shell.environment.put("HOME", folder.toString());
    shell.run("ls");
    assertThat(shell.openedHome).isEqualTo(folder.resolve(".millrace"));
    assertThat(shell.opened).isOne();
  }

  @Test
  void aUserWithoutAnyFolderIsAskedForAHome() {
    String folderOfUser = System.getProperty("user.home");
    // What the JDK says where the system knows of none.
    System.setProperty("user.home", "?");
    try {
      shell.environment.clear();
      Outcome outcome = shell.run("ls");
      assertThat(outcome.status()).isEqualTo(2);
      assertThat(outcome.err()).contains("no home: neither MILLRACE_HOME nor HOME is set");
      assertThat(shell.run("ls", "--home", "mine").status()).isZero();
    } finally {
      System.setProperty("user.home", folderOfUser);
    }
  }

  @Test
  void anErrorOfTheMachineIsOneLine() {
    shell.failure =
        () -> {
          throw new OutOfMemoryError("unable to create native thread");
        };
    Outcome outcome = shell.run("ls");
    assertThat(outcome.status()).isEqualTo(1);
    assertThat(outcome.err())
        .startsWith("millrace: limits: unable to create native thread: raise this user's limits")
        .hasLineCount(1);
    shell.failure =
        () -> {
          throw new ExceptionInInitializerError("no provider");
        };
    assertThat(shell.run("ls").err())
        .startsWith("millrace: internal error: ")
        .contains("no provider")
        .hasLineCount(1);
  }

  @Test
  void waitsForAHomeAsLongAsWasTyped() {
    shell.run("ls");
    assertThat(shell.waited).isEqualTo(Duration.ofMinutes(10));
    shell.run("ls", "--wait", "0");
    assertThat(shell.waited).isEqualTo(Duration.ZERO);
    shell.run("--wait=2h", "ls");
    assertThat(shell.waited).isEqualTo(Duration.ofHours(2));
    Outcome wrong = shell.run("ls", "--wait", "soon");
    assertThat(wrong.status()).isEqualTo(2);
    assertThat(wrong.err()).contains("--wait 'soon': use a time such as 30s, 5min or 0");
  }

  @Test
  void oneMachineIsHealthyAndSaysHowToBecomeACluster() {
    shell.store("lab", "a", "1");
    assertThat(shell.run("health").out())
        .contains("reminder: this home is on one machine")
        .endsWith("\nhealthy\n");
    assertThat(shell.run("policy", "lab").out()).startsWith("lab: replicated(1)");
    for (String line : List.of("token", "masters", "drain 1", "remove 1", "policy lab auto")) {
      assertThat(shell.run(line.split(" ", -1)).err())
          .as(line)
          .contains("not part of a cluster", "up --cluster");
    }
  }

  @Test
  void theHealthOfOneMachineHasTheFieldsOfACluster() {
    assertThat(shell.run("health", "--json").json().toString())
        .contains(
            "\"versions\":2,\"lost\":0,\"at_risk\":0,\"below_target\":0,\"counting\":false",
            "\"volumes\":0,\"bytes\":0,\"eta_s\":0");
    shell.millrace.damaged.add("chunk 1 in v1 at 4096");
    assertThat(shell.run("health", "--json").json().get("lost").asInt()).isEqualTo(1);
  }

  @Test
  void makesListsAndRemovesBuckets() {
    assertThat(shell.run("mb", "one", "--policy", "replicated(2)").err())
        .contains("1 machine", "--force");
    assertThat(shell.run("mb", "one", "mr://two", "--policy", "replicated(2)", "--force").status())
        .isZero();
    assertThat(shell.run("ls").out().lines())
        .containsExactly(
            "BUCKET  POLICY         CREATED",
            "one     replicated(2)  2026-11-21 08:33:20",
            "two     replicated(2)  2026-11-21 08:33:20");
    assertThat(shell.run("ls", "--json").json()).hasSize(2);
    assertThat(shell.run("mb", "one").err()).contains("it already exists");
    assertThat(shell.run("mb", "x", "--policy", "raid5").status()).isEqualTo(2);
    assertThat(shell.run("mb", "Not_A_Bucket").err()).contains("invalid bucket name");
    shell.store("one", "a", "1");
    assertThat(shell.run("rb", "one").err()).contains("not empty");
    assertThat(shell.run("rb", "two", "--json").json()).hasSize(1);
    assertThat(shell.run("rm", "-r", "--versions", "one").status()).isZero();
    assertThat(shell.run("rb", "one").status()).isZero();
    assertThat(shell.run("ls", "one").err()).contains("bucket 'one': no such bucket");
  }

  @Test
  void listsByPrefixAndDelimiter() {
    for (String key : new String[] {"a", "dir-x", "dir/b", "dir/c", "dir/d/e", "z"}) {
      shell.store("box", key, "x".repeat(1300));
    }
    shell.millrace.catalog.pageEntries(2);
    assertThat(shell.run("ls", "box").out().lines())
        .containsExactly(
            " 1.27 KiB  2026-11-21 08:33:20  a",
            " 1.27 KiB  2026-11-21 08:33:20  dir-x",
            " ".repeat(32) + "dir/",
            " 1.27 KiB  2026-11-21 08:33:20  z");
    assertThat(names(shell.run("ls", "box/dir/", "--json").json())).isEqualTo("dir/b dir/c dir/d/");
    assertThat(names(shell.run("ls", "box/dir", "--json").json())).isEqualTo("dir/b dir/c dir/d/");
    assertThat(names(shell.run("ls", "box/d*", "--json").json())).isEqualTo("dir-x dir/");
    assertThat(names(shell.run("ls", "box", "-r", "--json").json()))
        .isEqualTo("a dir-x dir/b dir/c dir/d/e z");
    assertThat(names(shell.run("ls", "box", "--delimiter", "-", "--json").json()))
        .isEqualTo("a dir- dir/b dir/c dir/d/e z");
    assertThat(shell.run("ls", "box", "--delimiter", "-", "-r").status()).isEqualTo(2);
    Outcome nothing = shell.run("ls", "box/nothing", "--json");
    assertThat(nothing.json()).isEmpty();
    assertThat(nothing.status()).isEqualTo(1);
  }

  private static String names(JsonNode array) {
    StringBuilder names = new StringBuilder();
    array.forEach(
        item -> names.append(item.has("key") ? item.get("key") : item.get("prefix")).append(' '));
    return names.toString().replace("\"", "").strip();
  }

  @Test
  void showsControlCharactersSafely() {
    shell.store("box", "evil\u001b[2J\nline\u202e", "x");
    assertThat(shell.run("ls", "box").out()).endsWith("  evil\\x1b[2J\\x0aline\\u202e\n");
    assertThat(shell.run("ls", "box", "--json").json().get(0).get("key").asString())
        .isEqualTo("evil\u001b[2J\nline\u202e");
    assertThat(shell.run("stat", "box/no\nsuch").err().lines()).hasSize(1);
  }

  @Test
  void removesByMarkerAndRestores() {
    shell.store("box", "a", "first");
    String first = shell.run("stat", "box/a", "--json").json().get("version").asString();
    assertThat(shell.run("rm", "box/a", "--json").json().get(0).get("deleteMarker").asBoolean())
        .isTrue();
    assertThat(shell.run("stat", "box/a").status()).isEqualTo(1);
    assertThat(shell.run("ls", "box").out()).isEmpty();
    assertThat(shell.run("ls", "box", "--versions").out().lines()).hasSize(2);
    assertThat(shell.run("versions", "box/a").out()).contains("deleted", "5 B");
    assertThat(shell.run("versions", "box/a", "--json").json()).hasSize(2);
    assertThat(shell.run("restore", "box/a", "--version", first).out())
        .startsWith("restored mr://box/a from " + first);
    assertThat(shell.stored("box", "a")).isEqualTo("first");
    assertThat(shell.run("rm", "box/a", "--version", first, "--json").json()).hasSize(1);
    assertThat(shell.run("get", "box/a", "--version", first).status()).isEqualTo(1);
    assertThat(shell.run("versions", "box/none").status()).isEqualTo(1);
  }

  @Test
  void removesSeveralAndGoesOnPastAMissingOne() {
    shell.store("box", "a", "1");
    shell.store("box", "c", "1");
    Outcome outcome = shell.run("rm", "box/a", "box/missing", "box/c");
    assertThat(outcome.status()).isEqualTo(1);
    assertThat(outcome.err().lines()).hasSize(1);
    assertThat(shell.run("ls", "box").out()).isEmpty();
    shell.store("box", "p/a", "1");
    assertThat(shell.run("rm", "box/p/").err()).contains("add --recursive");
    assertThat(shell.run("rm", "box/p/", "--recursive").status()).isZero();
    assertThat(shell.run("ls", "box", "-r").out()).isEmpty();
  }

  @Test
  void copiesUnderTheSameOrAnotherName() {
    shell.store("box", "p/a", "content");
    shell.run("mb", "other");
    assertThat(shell.run("cp", "box/p/a", "mr://other").out())
        .isEqualTo("copied mr://box/p/a to mr://other/a\n");
    assertThat(shell.run("cp", "box/p/a", "other/b", "--json").json().get("key").asString())
        .isEqualTo("b");
    assertThat(shell.stored("other", "a")).isEqualTo("content");
    assertThat(shell.stored("other", "b")).isEqualTo("content");
    assertThat(shell.run("cp", "box/none", "other").status()).isEqualTo(1);
  }

  @Test
  void statShowsAnObject() {
    shell.store("box", "a", "x".repeat(1300));
    assertThat(shell.run("stat", "box/a").out())
        .contains("object    box/a\n", "size      1.27 KiB (1300 B)\n", "etag      ");
    JsonNode json = shell.run("stat", "box/a", "--json").json();
    assertThat(json.get("sizeBytes").asLong()).isEqualTo(1300);
    assertThat(json.get("producer").isNull()).isTrue();
    assertThat(shell.run("stat", "box/" + "k".repeat(1025)).err())
        .contains("it is 1025 bytes long, but the limit is 1024");
  }

  @Test
  void showsNodesAndDisks() {
    assertThat(shell.run("nodes").out()).contains("NODE", "master,worker", "512 GiB");
    JsonNode node = shell.run("nodes", "--json").json().get(0);
    assertThat(node.get("pid").asLong()).isEqualTo(42);
    assertThat(node.get("roles")).hasSize(2);
    String promised =
        "id roles state machine labels pid host control data api generation pulse_age_ms rtt_ms"
            + " stored_bytes free_bytes busy volumes damaged version leader";
    assertThat(promised.split(" ", -1)).allMatch(node::has);
    assertThat(node.get("volumes").asLong()).isOne();
    assertThat(shell.run("disks", "add", "more").out()).contains(folder.resolve("more").toString());
    assertThat(shell.run("disks", "--json").json()).hasSize(2);
    Outcome refused = shell.run("disks", "add", "more");
    assertThat(refused.status()).isOne();
    assertThat(refused.out()).isEmpty();
  }

  @Test
  void scrubFailsWhenItFindsDamage() {
    assertThat(shell.run("scrub").out()).isEqualTo("verified 7 chunks, 123 B; 0 damaged\n");
    shell.millrace.damaged.add("chunk 1 in v1 at 4096");
    Outcome damaged = shell.run("scrub");
    assertThat(damaged.status()).isEqualTo(1);
    assertThat(damaged.out()).contains("chunk 1 in v1 at 4096");
    assertThat(shell.run("scrub", "--json").json().get("damaged")).hasSize(1);
  }

  @Test
  void scrubFailsWhileTheCountIsNotFinal() {
    shell.millrace.counting = true;
    Outcome outcome = shell.run("scrub", "--json");
    assertThat(outcome.status()).isEqualTo(1);
    assertThat(outcome.out()).contains("\"lost\":null");
  }

  @Test
  void scrubPrintsOneLineForEachDamagedFile() {
    shell.millrace.damaged.addAll(
        List.of(
            "/disk/1.seg at offset 0: damaged frame",
            "/disk/2.seg at offset 512: damaged header",
            "/disk/1.seg at offset 4096: damaged header"));
    assertThat(shell.run("scrub").out().lines())
        .containsExactly(
            "verified 7 chunks, 123 B; 3 damaged",
            "/disk/1.seg at offset 0: damaged frame (and 1 more in this file)",
            "/disk/2.seg at offset 512: damaged header");
    assertThat(shell.run("scrub", "--json").json().get("damaged")).hasSize(3);
  }

  @Test
  void whatIsOnlyUnfairIsShownAndNoFailure() {
    shell.millrace.findings.add(
        new Finding("processor limit", false, false, "no controller", "do this"));
    Outcome unfair = shell.run("doctor");
    assertThat(unfair.status()).isZero();
    assertThat(unfair.out())
        .isEqualTo(
            """
            PROPERTY         HOLDS        WHAT WAS TRIED
            network          yes          connect out
            processor limit  not limited  no controller

            processor limit:
              do this

            level     full
            policy    allows commands and SQL at this level
            """);
    JsonNode json = shell.run("doctor", "--json").json();
    assertThat(json.get("complete").asBoolean()).isTrue();
    assertThat(json.get("sandbox").get(1).get("holds").asBoolean()).isFalse();
    assertThat(json.get("sandbox").get(1).get("needed").asBoolean()).isFalse();
  }

  @Test
  void doctorShowsWhatHoldsAndTheRemediesOfTheRest() {
    assertThat(shell.run("doctor").out())
        .startsWith("PROPERTY  HOLDS  WHAT WAS TRIED\nnetwork   yes    connect out\n");
    assertThat(shell.run("doctor").status()).isZero();
    String remedy = "do this:\nthen that";
    shell.millrace.findings.add(new Finding("memory limit", false, true, "no controller", remedy));
    shell.millrace.findings.add(
        new Finding("process limit", false, true, "none \u001b[1m", remedy));
    Outcome incomplete = shell.run("doctor");
    assertThat(incomplete.status()).isEqualTo(1);
    assertThat(incomplete.out())
        .isEqualTo(
            """
            PROPERTY       HOLDS  WHAT WAS TRIED
            network        yes    connect out
            memory limit   NO     no controller
            process limit  NO     none \\x1b[1m

            memory limit, process limit:
              do this:
              then that

            level     full, but it can't be used: see the rows marked NO
            policy    allows commands and SQL at this level
            """);
    JsonNode json = shell.run("doctor", "--json").json();
    assertThat(json.get("complete").asBoolean()).isFalse();
    assertThat(json.get("sandbox")).hasSize(3);
    assertThat(json.get("sandbox").get(0).get("remedy").isNull()).isTrue();
    assertThat(json.get("sandbox").get(1).get("remedy").asString()).isEqualTo(remedy);
  }

  @Test
  void rotatesTheKey() {
    assertThat(shell.run("key", "rotate").out())
        .isEqualTo("master key 2 is in use now; it wraps 17 data keys\n");
    assertThat(shell.run("key", "rotate").err()).contains("save a new copy of keys/master");
    assertThat(shell.run("key", "rotate", "--json").json().get("rewrapped").asLong()).isEqualTo(17);
  }

  @Test
  void refusesOddLabels() {
    for (String label :
        List.of("machine=", "rack=a/b", "a b=c", "machine=-x", "zone=a\n", "a=" + "b".repeat(64))) {
      assertThat(shell.run("up", "--cluster", "--label", label).err())
          .as(label)
          .contains("invalid label");
    }
    assertThat(shell.serverCalls).isEmpty();
    assertThat(shell.run("up", "--cluster", "--label", "zone=Köln-1.a_b").status()).isZero();
  }

  @Test
  void handsServerCommandsToTheNode() {
    assertThat(shell.run("up", "--port", "0", "--set", "a=b", "--set", "c=d=e").status()).isZero();
    assertThat(shell.run("catalog", "restore", "--to", "2026-01-02T03:04:05").out())
        .isEqualTo("versions: 17\n");
    assertThat(shell.run("catalog", "rebuild", "--json").json().get("notes")).hasSize(1);
    assertThat(shell.serverCalls)
        .containsExactly(
            new NodeAccess.UpRequest(
                folder.resolve("home"),
                Map.of("api.port", "0", "a", "b", "c", "d=e"),
                NodeAccess.ClusterOptions.NONE),
            Optional.of(Instant.parse("2026-01-02T03:04:05Z")),
            false);
    assertThat(shell.opened).isZero();
  }

  @Test
  void handsTheWayBackAndItsFailuresOn() {
    assertThat(shell.run("catalog", "rebuild", "--force").status()).isZero();
    assertThat(shell.run("catalog", "undo").status()).isZero();
    shell.failures = List.of("catalog: not everything that was copied could be restored");
    Outcome undone = shell.run("catalog", "undo", "catalog.replaced-1", "--json");
    assertThat(undone.status()).isEqualTo(1);
    assertThat(undone.err())
        .isEqualTo("millrace: catalog: not everything that was copied could be restored\n");
    assertThat(undone.json().get("without_bytes").asInt()).isEqualTo(3);
    assertThat(undone.json().get("failures")).hasSize(1);
    assertThat(shell.serverCalls)
        .containsExactly(true, Optional.empty(), Optional.of("catalog.replaced-1"));
  }

  @Test
  void aWordThatLooksLikeAnArgumentFileIsAWord() {
    shell.run("mb", "box");
    assertThat(shell.run("put", "@x", "box/").err()).contains("@x: no such file");
    assertThat(shell.run("put", "--", "-x", "box/").err()).contains("-x: no such file");
  }
}
