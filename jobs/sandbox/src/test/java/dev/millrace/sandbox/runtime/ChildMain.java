package dev.millrace.sandbox.runtime;

import static java.nio.charset.StandardCharsets.UTF_8;

import dev.millrace.base.Clock;
import dev.millrace.sandbox.RunningProgram;
import dev.millrace.sandbox.Runs;
import dev.millrace.sandbox.os.Facts;
import dev.millrace.sandbox.supervision.SupervisedProcess;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStreamReader;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Collectors;

/// The main class of a [ChildJvm].
final class ChildMain {
  private ChildMain() {}

  /// `report FOLDER` prints the report and the output of a program. `hold FOLDER` starts a program
  /// whose children have their own sessions, prints the ids of all its processes, and waits. `pause
  /// FOLDER` does the same, but pauses the program before it waits. `restricted FOLDER ABI
  /// COMMAND…` prints the output of a command under Landlock. `killed FOLDER COMMAND…` kills such a
  /// command after its first line.
  public static void main(String[] arguments) throws IOException {
    if (arguments[0].equals("restricted")) {
      try (var restricted =
              Sandboxes.of(
                  Path.of(arguments[1]),
                  Clock.system(),
                  Facts.container(Integer.parseInt(arguments[2])),
                  Facts.UNCHANGED);
          RunningProgram running =
              restricted.start(
                  Runs.request(List.of(arguments).subList(3, arguments.length), Runs.LIMITS))) {
        running.stdout().transferTo(System.out);
        running.stderr().transferTo(System.out);
      }
      return;
    }
    if (arguments[0].equals("killed")) {
      kill(Path.of(arguments[1]), List.of(arguments).subList(2, arguments.length));
      return;
    }
    BubblewrapSandbox sandbox = Sandboxes.of(Path.of(arguments[1]), Clock.system());
    if (arguments[0].equals("report")) {
      report(sandbox);
    } else {
      hold(sandbox, arguments[0].equals("pause"));
    }
  }

  private static void kill(Path folder, List<String> command) throws IOException {
    Facts facts = Facts.container(Integer.MAX_VALUE);
    try (var sandbox = Sandboxes.of(folder, Clock.system(), facts, Facts.UNCHANGED);
        RunningProgram running = sandbox.start(Runs.request(command, Runs.LIMITS))) {
      var lines = new BufferedReader(new InputStreamReader(running.stdout(), UTF_8));
      System.out.println(lines.readLine());
      running.kill();
      running.stderr().transferTo(System.out); // The pipe closes only when the program is gone.
      System.out.println("ended with " + running.await());
    }
  }

  private static void report(BubblewrapSandbox sandbox) {
    try (sandbox) {
      sandbox
          .report()
          .properties()
          .forEach(property ->
              System.out.println(
                  (property.holds() ? "holds " : "lacks ")
                      + property.name()
                      + ": "
                      + property.detail()));
      if (sandbox.report().complete()) {
        System.out.print(Runs.run(sandbox, "id -u; ls -A /tmp; stat -c %u /proc/1").out());
      }
    }
  }

  private static void hold(BubblewrapSandbox sandbox, boolean paused) throws IOException {
    String script = "setsid sh -c 'setsid sleep 1000 & echo on; sleep 1000' & sleep 1000";
    RunningProgram running = sandbox.start(Runs.script(script));
    running.stdout().readNBytes(3);
    if (paused) {
      running.pause();
    }
    System.out.println(
        ((SupervisedProcess) running)
            .processes().stream()
                .map(process -> Long.toString(process.pid()))
                .collect(Collectors.joining(" ")));
    System.in.read();
  }
}
