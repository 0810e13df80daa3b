package dev.millrace.system.cluster;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import dev.millrace.system.process.Cli;
import dev.millrace.system.process.UpNode;
import dev.millrace.testkit.Await;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/// Programs that are not ours read and write stored files through FUSE. Each result equals that of
/// the same program over local files.
@Tag("full")
@Timeout(value = 15, unit = TimeUnit.MINUTES)
@Tag("needs:fuse")
@Tag("needs:python3")
@Tag("needs:root")
@Tag("needs:rsync")
@Tag("needs:sandbox")
@Tag("needs:sqlite3")
@Tag("needs:zip")
@Tag("cluster")
final class FuseStoriesTest {
  private static final String MAKE =
      """
      mkdir -p in/logs/deep in/zips in/ref &&
      seq 1 300000 > in/logs/numbers && seq -f 'line %g' 50 > 'in/logs/deep/a b.log' &&
      head -c 9000000 /dev/urandom > noise &&
      zip -q -0 in/zips/big.zip noise in/logs/numbers && zip -qr "in/zips/it's.zip" in/logs &&
      sqlite3 in/ref/visits.db 'create table v(n integer primary key, note);
        insert into v select value, hex(randomblob(40)) from generate_series(1, 60000)'
      """;

  private static final String QUERY =
      "'select note from v where n in (7, 59999); pragma quick_check'";

  @TempDir Path work;
  private Cli cli;

  @BeforeEach
  void makeFiles() throws Exception {
    cli = Cli.of(work.resolve("home"), work);
    sh(cli, MAKE);
  }

  @AfterEach
  void unmount() throws Exception {
    cli.shell("fusermount3 -uzq m");
  }

  @Test
  void workersAndAMountOnThreeNodes() throws Exception {
    try (Server local = new Server("fuse", cli, List.of("local", "3", "--restart", "never"));
        Cluster cluster = Cluster.ofLocal(local, cli)) {
      cluster.ok("mb", "lab");
      cluster.ok("put", "in/", "lab/");
      commandsEqualLocalOnes(cli);

      try (Mounted mount = Mounted.start(cli, "--write", "lab")) {
        sh(cli, "diff <(cd in && grep -r 49 . | sort) <(cd m && grep -r 49 . | sort)");
        sh(
            cli,
            "diff <(sqlite3 in/ref/visits.db %1$s) <(sqlite3 m/ref/visits.db %1$s)"
                .formatted(QUERY));
        sh(cli, "rsync -a m/ out/ && diff -r in out && rsync -a in/ m/copy/");
        assertThat(sh(cli, "rsync -aiO in/ m/copy/")).isEmpty();
        sh(cli, "fusermount3 -u m");
        assertThat(mount.process().waitFor()).isZero();
      }
      sh(cli, "$MILLRACE get lab/copy/ -o back/ && diff -r in back");
      local.stop();
    }
  }

  @Test
  void gitAndPythonWorkAcrossMounts() throws Exception {
    try (UpNode _ = UpNode.start(cli)) {
      sh(cli, "$MILLRACE mb lab");
      try (Mounted _ = Mounted.start(cli, "--write", "lab")) {
        sh(
            cli,
            """
            set -e; cd m; git init -q fresh; git init -q work; cd work
            python3 -c '
            for name in "one", "two":
                with open(name + ".py", "w") as module: module.write("pass")
                __import__(name)'
            git add *.py; git -c user.name=test -c user.email=test@localhost commit -qm first
            git gc -q; git clone -q . ../clone
            """);
      }
      try (Mounted _ = Mounted.start(cli, "lab")) {
        sh(cli, "for one in fresh work clone; do git --git-dir m/$one/.git fsck || exit; done");
      }
      sh(cli, "$MILLRACE get lab/fresh/ -o back/ && git --git-dir back/.git fsck");
    }
  }

  @Test
  void withoutFuseTheFilesAreCopiedAndDoctorSaysSo() throws Exception {
    String script = "mount --bind /dev/null /dev/fuse && exec \"$@\"";
    Cli bare = cli.wrappedBy("unshare", "--mount", "sh", "-c", script, "sh");
    try (UpNode _ = UpNode.start(bare)) {
      sh(cli, "$MILLRACE mb lab && $MILLRACE put in/ lab/");
      assertThat(sh(cli, "$MILLRACE doctor")).containsPattern("(?m)^FUSE +no +.*copy whole files");
      commandsEqualLocalOnes(cli);
      Cli.Result refused = bare.run("mount", "lab", "m");
      assertThat(refused.status()).isEqualTo(1);
      assertThat(refused.err()).contains("millrace: FUSE: ");
    }
  }

  @Test
  void aPcWithoutANodeHasTheRightsOfItsUserAndSurvivesFaults() throws Exception {
    Cli pc = Cli.of(work.resolve("pc"), work);
    try (UpNode node = UpNode.start(cli)) {
      sh(
          cli,
          """
          $MILLRACE mb lab && $MILLRACE put in/ lab/ &&
          echo long-password | $MILLRACE users add anna --password-stdin &&
          $MILLRACE users grant anna lab/logs read && $MILLRACE users grant anna lab/logs/deep write
          """);
      String address = "http://" + node.firstRunLink().getAuthority();
      sh(pc, "echo long-password | $MILLRACE login " + address + " --user anna --password-stdin");

      try (Mounted killed = Mounted.start(pc, "lab")) {
        killed.process().descendants().forEach(ProcessHandle::destroyForcibly);
        killed.process().destroyForcibly().waitFor();
        assertThat(pc.shell("ls m").err()).contains("Transport endpoint is not connected");
      }
      try (Mounted mount = Mounted.start(pc, "--write", "--timeout", "5s", "lab")) {
        assertThat(sh(pc, "ls m && echo new > m/logs/deep/new && cat m/logs/deep/new"))
            .isEqualTo("logs\nnew\n");
        assertThat(pc.shell("echo x > m/logs/numbers; rm m/logs/deep/new").err().lines())
            .hasSize(2)
            .allMatch(line -> line.endsWith("Permission denied"));

        Server.signal(node.process().pid(), "STOP");
        try {
          assertThat(pc.shell("cat m/logs/numbers").err()).contains("Input/output error");
        } finally {
          Server.signal(node.process().pid(), "CONT");
        }
        sh(pc, "cmp m/logs/numbers in/logs/numbers");

        mount.process().destroyForcibly();
        Await.until("the unmount", () -> pc.shell("ls m").status(), status -> status == 0);
      }
    }
  }

  private static void commandsEqualLocalOnes(Cli cli) throws Exception {
    sh(cli, "$MILLRACE run --each --exec 'unzip -l {}' mr://lab/zips/ -o lists/");
    sh(
        cli,
        """
        for name in big.zip "it's.zip"; do
          unzip -l "in/zips/$name" | sed 1s,in/zips,/input, | diff - "lists/$name" || exit
        done
        """);
    String local = sh(cli, "sqlite3 in/ref/visits.db " + QUERY);
    String both = "sqlite3 {} %1$s; sqlite3 /with/lab/ref/visits.db %1$s".formatted(QUERY);
    String database = "mr://lab/ref/visits.db";
    assertThat(done(cli.run("run", "--as-file", "--with", database, "--exec", both, database)))
        .isEqualTo(local + local)
        .endsWith("ok\n");
  }

  /// A running `millrace mount` on the folder `m`.
  private record Mounted(Process process) implements AutoCloseable {
    static Mounted start(Cli cli, String... words) throws IOException {
      Path said = Files.createTempFile(cli.work(), "mount", ".err");
      ProcessBuilder builder = cli.builder(cli.words("mount")).redirectError(said.toFile());
      builder.command().addAll(List.of(words));
      builder.command().add("m");
      Process process = builder.start();
      String line = process.inputReader(UTF_8).readLine();
      assertThat(line).as(Files.readString(said)).startsWith("mounted ");
      return new Mounted(process);
    }

    @Override
    public void close() {
      process.destroy();
      process.onExit().join();
    }
  }

  private static String sh(Cli cli, String script) throws Exception {
    return done(cli.shell(script));
  }

  private static String done(Cli.Result result) {
    assertThat(result.status()).as(result.out() + result.err()).isZero();
    return result.out();
  }
}
