package dev.millrace.sandbox.runtime;

import static org.assertj.core.api.Assertions.assertThat;

import dev.millrace.base.Clock;
import dev.millrace.sandbox.CommandRun;
import dev.millrace.sandbox.CommandWrapper;
import dev.millrace.sandbox.IsolationProperty;
import dev.millrace.sandbox.RunningProgram;
import dev.millrace.sandbox.Runs;
import dev.millrace.sandbox.SandboxEnd;
import dev.millrace.sandbox.SandboxLimits;
import dev.millrace.sandbox.SandboxRequest;
import dev.millrace.sandbox.os.Facts;
import dev.millrace.testkit.Seeds;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.function.ToLongFunction;
import java.util.function.UnaryOperator;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// A run sees the same, and ends the same way, whatever ran before it in its job.
@Tag("needs:sandbox")
final class SandboxPoolTest {
  /// Prints what a run can observe, except the numbers of processes.
  private static final String OBSERVE =
      """
      set -- /proc/[0-9]*; echo $# processes
      cat /dev/stdin
      find /tmp /dev/shm -printf '%p %m\\n' | sort
      ls -A /dev/mqueue 2> /dev/null
      env | sort; umask; pwd; nice; ls /proc/self/fd
      grep -E 'Sig(Blk|Ign)' /proc/self/status
      cat /proc/self/limits /proc/sysvipc/* /proc/net/dev
      echo out > /dev/stdout; echo err > /dev/stderr
      """;

  private static final List<String> DISTURBANCES =
      List.of(
          "exit 1",
          "exit 7",
          "kill -SEGV $$",
          "no-such-tool",
          "mkdir -p a/b && : > a/b/c > .hidden > /out/x > /dev/shm/y",
          ": > ..odd",
          "ln -s nowhere link",
          "mkdir locked && : > locked/x && chmod 0 locked",
          "rmdir out && ln -s /usr out",
          "chmod 700 /tmp",
          "chmod 400 /dev/stdout",
          "{ true > /dev/mqueue/queue; } 2> /dev/null; true",
          "setsid sleep 100 & exit 0",
          "ipcmk -M 4096 > /dev/null",
          "renice -n 19 -p 1 > /dev/null",
          "prlimit --pid 1 --nofile=100",
          "bash -c ': > /dev/tcp/127.0.0.1/9' 2> /dev/null; true",
          "kill -INT 1; kill -KILL 1; kill -STOP 1",
          "(head -c 256M /dev/zero | tail -n 1) > /dev/null 2>&1; true");

  @TempDir static Path temp;

  @SuppressWarnings("NullAway.Init") // JUnit sets it up
  private static BubblewrapSandbox sandbox;

  @BeforeAll
  static void open() {
    sandbox = Sandboxes.of(temp.resolve("sandbox"), Clock.system());
  }

  @AfterAll
  static void close() {
    sandbox.close();
  }

  private static Runs.Outcome run(String job, String script, String input) {
    return Runs.finish(sandbox.start(Runs.script(script), Runs.of(job)), input);
  }

  private static List<Object> seen(Runs.Outcome outcome) {
    return List.of(outcome.end(), outcome.out(), outcome.err());
  }

  @Test
  void noRunNoticesAnEarlierOne() {
    List<Object> alone = seen(Runs.run(sandbox, Runs.script(OBSERVE), "own input"));
    Random random = new Random(Seeds.seed("SandboxPoolTest"));
    List<String> scripts = new ArrayList<>(DISTURBANCES);
    Collections.shuffle(scripts, random);
    for (String script : scripts) {
      String unread = "x".repeat(random.nextInt(600_000));
      assertThat(run("job", script, unread).end())
          .as(script)
          .isEqualTo(Runs.run(sandbox, script).end());
      assertThat(seen(run("job", OBSERVE, "own input"))).as(script).isEqualTo(alone);
    }
  }

  @Test
  void onlyRunsOfOneJobShareASandbox() {
    // The ids of a sandbox count up from a start that is far from those of other sandboxes.
    ToLongFunction<String> id =
        job -> Long.parseLong(run(job, "echo $$; : > file", "").out().strip());
    long first = id.applyAsLong("a");
    assertThat(id.applyAsLong("a")).isBetween(first + 1, first + 9);
    assertThat(Math.abs(id.applyAsLong("b") - first)).isGreaterThan(100);
    sandbox.endJob("a");
    assertThat(Math.abs(id.applyAsLong("a") - first)).isGreaterThan(100);
  }

  @Test
  void theFirstProcessDoesWhatTheWrapperShellDoes() {
    var wrapper = Optional.of(new CommandWrapper(List.of(3), 2));
    for (String script :
        List.of(
            "echo out; echo err >&2",
            "mkdir empty d; : > d/x > .hidden > 'a b'; ln -s nowhere link",
            ": > /out/x > y > z; exit 1",
            ": > a; kill -SEGV $$",
            "sleep 100 & : > a; exit 2",
            "set -- /proc/$$/fd/*; echo $#; env | sort")) {
      List<List<Object>> results =
          Stream.of(Optional.of("wrapped"), Optional.<String>empty())
              .map(job -> sandbox.start(Runs.script(script), new CommandRun(job, wrapper)))
              .map(running -> seen(Runs.finish(running, "")))
              .toList();
      assertThat(results.getFirst()).as(script).isEqualTo(results.getLast());
    }
  }

  @Test
  void variablesStayTextAndEndWithTheirRun() {
    String text = "'$(exit 3)\"\n); exit 4 \\ é\u0001";
    for (String name : List.of("file", "IFS_", "UID", "PS1")) {
      var request =
          new SandboxRequest(
              List.of("/usr/bin/printenv", name),
              Map.of(name, text),
              List.of(),
              Runs.LIMITS,
              false,
              List.of(),
              Optional.empty());
      assertThat(seen(Runs.finish(sandbox.start(request, Runs.of("text")), "")))
          .isEqualTo(seen(Runs.run(sandbox, request)));
      assertThat(run("text", "env", "").out()).doesNotContain("exit");
    }
  }

  @Test
  void aRunThatIsKilledOrAbandonedFailsAlone() throws IOException {
    try (RunningProgram killed = sandbox.start(Runs.script("sleep 100"), Runs.of("end"));
        RunningProgram abandoned = sandbox.start(Runs.script("yes"), Runs.of("end"))) {
      killed.kill();
      assertThat(killed.await()).isEqualTo(new SandboxEnd.Signalled(9));
      assertThat(abandoned.stdout().read()).isEqualTo('y');
    }
    RunningProgram earlier = sandbox.start(Runs.script("echo unread"), Runs.of("end"));
    assertThat(earlier.await()).isEqualTo(new SandboxEnd.Exited(0));
    earlier.close();
    RunningProgram later = sandbox.start(Runs.script("cat"), Runs.of("end"));
    earlier.kill();
    assertThat(seen(Runs.finish(later, "mine")))
        .containsExactly(new SandboxEnd.Exited(0), "mine", "");
  }

  @Test
  void aFirstProcessThatRunsCanReachServesNone() {
    UnaryOperator<List<String>> readable =
        options -> options.stream().map(word -> word.equals("0111") ? "0555" : word).toList();
    try (BubblewrapSandbox weak =
        Sandboxes.of(temp.resolve("weak"), Clock.system(), new Facts(), readable)) {
      assertThat(weak.report().holds(IsolationProperty.REUSE)).isFalse();
      assertThat(Runs.finish(weak.start(Runs.script("cat /proc/1/comm"), Runs.of("job")), "").out())
          .isEqualTo("bwrap\n");
    }
  }

  @Test
  void aRunThatOutlivesSigtermAtItsTimeLimitIsKilled() {
    var limits = new SandboxLimits(128L << 20, 32, 2, 16L << 20, 1_000);
    String script = "trap 'echo warned' TERM; while :; do sleep 0.1; done 2> /dev/null";
    assertThat(seen(Runs.finish(sandbox.start(Runs.script(script, limits), Runs.of("time")), "")))
        .containsExactly(new SandboxEnd.OutOfTime(1_000), "warned\n", "");
  }
}
