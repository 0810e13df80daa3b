package dev.millrace.sandbox.runtime;

import static dev.millrace.sandbox.Runs.LIMITS;
import static dev.millrace.sandbox.Runs.file;
import static dev.millrace.sandbox.Runs.run;
import static dev.millrace.sandbox.Runs.script;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.millrace.base.Clock;
import dev.millrace.base.ErrorCode;
import dev.millrace.base.MillraceException;
import dev.millrace.sandbox.DiskScratch;
import dev.millrace.sandbox.ReadOnlyFile;
import dev.millrace.sandbox.RunningProgram;
import dev.millrace.sandbox.Runs.Outcome;
import dev.millrace.sandbox.SandboxEnd;
import dev.millrace.sandbox.SandboxLimits;
import dev.millrace.sandbox.SandboxRequest;
import dev.millrace.sandbox.files.RunAs;
import dev.millrace.sandbox.files.SharedFolders;
import dev.millrace.sandbox.os.Facts;
import dev.millrace.sandbox.os.SystemFacts;
import dev.millrace.sandbox.supervision.SupervisedProcess;
import dev.millrace.testkit.SettableClock;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// Programs of all sorts, good and bad, in real sandboxes: what only a real sandbox promises. The
/// contract of every `Sandbox` is in `testkit/contracts`.
@Tag("needs:sandbox")
final class BubblewrapSandboxTest {
  @TempDir static Path shared;

  private static BubblewrapSandbox sandbox;

  @TempDir Path temp;

  @BeforeAll
  static void open() {
    sandbox = Sandboxes.of(shared.resolve("sandbox"), Clock.system());
    assertThat(sandbox.report().properties())
        .allMatch(property -> property.holds() || !property.needed());
  }

  @AfterAll
  static void close() {
    sandbox.close();
  }

  private static SandboxRequest shipped(Path host, List<String> command) {
    return new SandboxRequest(
        command,
        Map.of(),
        List.of(new ReadOnlyFile(host, "/program/it", false)),
        LIMITS,
        false,
        List.of(),
        Optional.empty());
  }

  @Test
  void theStandardStreamsCanBeOpenedByTheirNames() {
    Outcome outcome =
        run(sandbox, "cat /dev/stdin && echo out > /dev/stdout && echo err > /dev/stderr");

    assertThat(outcome.end()).isEqualTo(new SandboxEnd.Exited(0));
    assertThat(outcome.out() + outcome.err()).isEqualTo("out\nerr\n");
  }

  @Test
  void theSelfTestExpectsASharedFolderOutsideTmp() {
    var folders = new SharedFolders(List.of(Path.of("/var/lib")), List.of());
    try (var wider =
        new BubblewrapSandbox(temp.resolve("sandbox"), Clock.system(), folders, DiskScratch.NONE)) {
      assertThat(run(wider, "ls /var").out().lines()).contains("lib").isSubsetOf("cache", "lib");
    }
  }

  @Test
  void aSharedFolderCanBeReadAndNotWritten() throws IOException {
    Path tools = Files.createDirectory(temp.resolve("tools"));
    Files.setPosixFilePermissions(temp, PosixFilePermissions.fromString("rwxr-xr-x"));
    Files.setPosixFilePermissions(tools, PosixFilePermissions.fromString("rwxrwxrwx"));
    Path tool = file(tools.resolve("tool"), "rwxr-xr-x", "#!/bin/sh\necho here\n");
    Path other = file(temp.resolve("other"), "rwxr-xr-x", "");
    var folders = new SharedFolders(List.of(tools), List.of());

    try (var wider =
        new BubblewrapSandbox(temp.resolve("sandbox"), Clock.system(), folders, DiskScratch.NONE)) {
      Outcome outcome = run(wider, tool + "; touch " + tools + "/new; ls " + temp);

      assertThat(outcome.out()).isEqualTo("here\ntools\n");
      assertThat(outcome.err()).contains("Read-only file system");
      assertThat(wider.findHiddenTool(tool.toString())).isEmpty();
      assertThat(wider.findHiddenTool(other.toString())).contains(other);
      assertThat(wider.findHiddenTool("/usr/bin/cat")).isEmpty();
    }
  }

  @Test
  void aFolderOfTheSystemOrOfTheNodeIsNotShared() throws IOException {
    Path home = Files.createDirectories(temp.resolve("above/home/keys")).resolve("..");
    Files.createSymbolicLink(temp.resolve("link"), home);
    Map<Path, String> refused =
        Map.of(
            Path.of("/"), "belongs to the system",
            Path.of("/etc"), "belongs to the system",
            Path.of("/proc/sys"), "belongs to the system",
            temp.resolve("above"), "would expose Millrace's files",
            temp.resolve("link/keys"), "would expose Millrace's files",
            temp.resolve("missing"), "does not exist");

    refused.forEach((folder, why) ->
        assertThat(new SharedFolders(List.of(folder), List.of(home)).problem(false).orElse(""))
            .contains(why));
  }

  @Test
  void aShippedProgramRunsThoughOnlyRootCanSeeItOutside() throws IOException {
    Path program =
        file(temp.resolve("tool"), "rwx------", "#!/bin/sh\necho \"$0 $1\"; cat /program/it\n");
    Files.setPosixFilePermissions(temp, PosixFilePermissions.fromString("rwx------"));
    Outcome outcome = run(sandbox, shipped(program, List.of("/program/it", "x")));
    assertThat(outcome.out()).isEqualTo("/program/it x\n" + Files.readString(program));
    assertThat(outcome.end()).isEqualTo(new SandboxEnd.Exited(0));
  }

  @Test
  void aProgramOfAnotherMachineIsNamedAsSuch() throws IOException {
    byte[] elf = Files.readAllBytes(Path.of("/usr/bin/true"));
    elf[18] = (byte) 243;
    elf[19] = 0;
    Path program = file(temp.resolve("tool"), "rwxr-xr-x", "");
    Files.write(program, elf);
    Outcome outcome = run(sandbox, shipped(program, List.of("/program/it")), "input");
    assertThat(outcome.end()).isEqualTo(new SandboxEnd.Exited(126));
    assertThat(outcome.err())
        .isEqualTo(
            "millrace: program '/program/it': exec format error: it is for RISC-V: ship one for"
                + " Linux on "
                + System.getProperty("os.arch")
                + "\n");
  }

  @Test
  void aProgramThatHangsEndsAtItsTimeLimit() {
    SettableClock clock = new SettableClock(0);
    try (BubblewrapSandbox slow =
            Sandboxes.of(temp.resolve("slow"), clock, new Facts(), Facts.UNCHANGED);
        RunningProgram running = slow.start(script("trap '' TERM INT; echo on; sleep 1000"))) {
      assertThat(running.stdout().read()).isEqualTo('o');
      clock.advanceMillis(59_999);
      assertThat(running.stdout().read()).isEqualTo('n');
      clock.advanceMillis(1);
      assertThat(running.await()).isEqualTo(new SandboxEnd.OutOfTime(60_000));
    } catch (IOException e) {
      throw new AssertionError(e);
    }
  }

  @Test
  void timeDoesNotRunWhileItIsPaused() throws IOException {
    SettableClock clock = new SettableClock(0);
    try (BubblewrapSandbox slow =
            Sandboxes.of(temp.resolve("slow"), clock, new Facts(), Facts.UNCHANGED);
        RunningProgram running = slow.start(script("read -r line; echo $line; exit 7"))) {
      running.pause();
      running.pause();
      clock.advanceMillis(1_000_000);
      running.stdin().write("on\n".getBytes(StandardCharsets.UTF_8));
      running.stdin().flush();
      running.resume();
      running.resume();
      assertThat(running.stdout().read()).isEqualTo('o');
      assertThat(running.await()).isEqualTo(new SandboxEnd.Exited(7));
    }
  }

  @Test
  void forkingWithoutEndIsStopped() {
    SandboxLimits limits = new SandboxLimits(128L << 20, 10, 2, 1L << 20, 60_000);
    Outcome outcome = run(sandbox, script("bomb() { echo x; bomb & bomb; }; bomb", limits));
    assertThat(outcome.out().lines().count()).isPositive();
    assertThat(outcome.end()).isInstanceOf(SandboxEnd.Exited.class);
    assertThat(outcome.err()).containsIgnoringCase("fork");
  }

  @Test
  void asManyProcessesAsAllowedCanRunAndNoMore() {
    SandboxLimits limits = new SandboxLimits(128L << 20, 5, 2, 1L << 20, 60_000);
    String sleepers = "for i in 1 2 3 4; do sleep 60 & done; ";
    assertThat(run(sandbox, script(sleepers + "exit 3", limits)).end())
        .isEqualTo(new SandboxEnd.Exited(3));
    assertThat(run(sandbox, script(sleepers + "sleep 60 & exit 3", limits)).end())
        .isNotEqualTo(new SandboxEnd.Exited(3));
  }

  @Test
  void localhostAndTheOwnNameResolve() {
    Outcome outcome = run(sandbox, "getent ahosts localhost; getent hosts $(uname -n)");
    assertThat(outcome.out()).containsPattern("127.0.0.1 +STREAM").contains("localhost sandbox");
  }

  @Test
  void whatIsWrittenToScratchCountsAsMemory() {
    long limit = 32L << 20;
    SandboxLimits limits = new SandboxLimits(limit, 32, 2, 256L << 20, 60_000);
    assertThat(run(sandbox, script("head -c 200M /dev/zero > /tmp/x", limits)).end())
        .isEqualTo(new SandboxEnd.OutOfMemory(limit));
  }

  @Test
  void scratchHasALimitButRefusesNoWriteAndSharedMemoryDoesNotCount() {
    assertThat(run(sandbox, "head -c 16M /dev/zero > a; head -c 17M /dev/zero > /dev/shm/a").end())
        .isEqualTo(new SandboxEnd.Exited(0));
    Outcome outcome = run(sandbox, "head -c 17M /dev/zero > a; sleep 60");
    assertThat(outcome.end()).isEqualTo(new SandboxEnd.OutOfScratch());
    assertThat(outcome.err()).isEmpty();
  }

  @Test
  void nothingOutsideCanBeReadOrWrittenByAnyWay() throws IOException {
    Path secret = file(temp.resolve("secret"), "rw-r--r--", "told");
    Files.setPosixFilePermissions(temp, PosixFilePermissions.fromString("rwxr-xr-x"));
    Outcome outcome =
        run(
            sandbox,
            """
            s=SECRET
            ln -s $s /tmp/link; ln -s / /tmp/root; ln -s ../../../../..$s /tmp/out/up
            for f in $s /tmp/link /tmp/root$s /out/up /proc/self/root$s /proc/1/root$s /proc/1/cwd$s
            do cat $f; echo changed > $f; done
            cat /etc/shadow; echo x > /usr/x; echo x > /x
            ls /; ls /var /var/lib || true
            """
                .replace("SECRET", secret.toString()));
    assertThat(outcome.end()).isEqualTo(new SandboxEnd.Exited(0));
    assertThat(outcome.out()).doesNotContain("told");
    assertThat(outcome.out().lines())
        .contains("bin", "dev", "etc", "lib", "out", "proc", "tmp", "usr")
        .doesNotContain(
            "boot", "home", "media", "mnt", "opt", "root", "run", "srv", "sys", "log", "dpkg");
    assertThat(Files.readString(secret)).isEqualTo("told");
    assertThat(Path.of("/usr/x")).doesNotExist();
  }

  @Test
  void theNetworkIsNotThere() {
    Outcome outcome = run(sandbox, "cat /proc/net/route | wc -l");
    assertThat(outcome.out().strip()).isEqualTo("1");
  }

  @Test
  void outsideItBelongsToAUserWithoutRights() throws IOException {
    try (RunningProgram running = sandbox.start(script("u=$(id -u); echo $u; sleep 1000"))) {
      assertThat(running.stdout().readNBytes(5)).asString().isEqualTo("1000\n");
      SystemFacts machine = new SystemFacts();
      int user = machine.runsAsRoot() ? RunAs.UNPRIVILEGED_HOST_ID : machine.userId();
      for (ProcessHandle process : ((SupervisedProcess) running).processes()) {
        assertThat(Files.readAllLines(Path.of("/proc/" + process.pid() + "/status")))
            .contains("Uid:" + ("\t" + user).repeat(4))
            .contains("NoNewPrivs:\t1");
      }
    }
  }

  @Test
  void theFirstProcessInsideHoldsNoFileOfTheHost() {
    Outcome outcome = run(sandbox, "readlink -v /proc/1/fd/*");
    assertThat(outcome.end()).as(outcome.err()).isEqualTo(new SandboxEnd.Exited(0));
    assertThat(outcome.out().lines())
        .isNotEmpty()
        .allMatch(target -> target.startsWith("pipe:") || target.equals("anon_inode:[eventfd]"));
  }

  @Test
  void onlyTheThreeStreamsAreOpenInside() {
    assertThat(run(sandbox, "for f in /proc/self/fd/*; do echo ${f##*/}; done").out().lines())
        .startsWith("0", "1", "2")
        .hasSizeLessThanOrEqualTo(4); // one is the shell's own look into the folder
  }

  @Test
  void twoAttemptsSeeNothingOfEachOther() throws IOException {
    try (RunningProgram running =
        sandbox.start(script("echo mine > /tmp/x; echo on; sleep 1000"))) {
      assertThat(running.stdout().read()).isEqualTo('o');
      Outcome outcome = run(sandbox, "ls -A /tmp /dev/shm; grep -l 'sleep.[1]000' /proc/*/cmdline");
      assertThat(outcome.out()).isEqualTo("/dev/shm:\n\n/tmp:\nout\n");
    }
  }

  @Test
  void aClosedSandboxRefuses() {
    BubblewrapSandbox gone = Sandboxes.of(temp.resolve("gone"), Clock.system());
    RunningProgram running = gone.start(script("sleep 1000"));
    gone.close();
    assertThat(running.await()).isEqualTo(new SandboxEnd.Signalled(9));
    assertThatThrownBy(() -> gone.start(script("true")))
        .isInstanceOfSatisfying(
            MillraceException.class, e -> assertThat(e.code()).isEqualTo(ErrorCode.UNAVAILABLE));
    gone.close();
    running.close();
  }
}
