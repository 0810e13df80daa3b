package dev.millrace.sandbox.seccomp;

import static org.assertj.core.api.Assertions.assertThat;

import dev.millrace.base.Clock;
import dev.millrace.sandbox.Runs;
import dev.millrace.sandbox.SandboxEnd;
import dev.millrace.sandbox.runtime.BubblewrapSandbox;
import dev.millrace.sandbox.runtime.Sandboxes;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.TreeMap;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// Tests the seccomp program in this machine's kernel, with real system calls.
@Tag("needs:sandbox")
@Tag("needs:perl")
final class SystemCallsTest {
  private static final int EPERM = 1;
  private static final int ENOSYS = 38;
  private static final int EAFNOSUPPORT = 97;

  /// Prints the error of each call, or 0. The arguments are `NUMBER` or `NUMBER,ARGUMENT`. For a
  /// string, Perl would pass its address to the kernel, so both are converted to numbers first.
  private static final String ASK =
      "for (@ARGV) { my ($n, $a) = split /,/; $! = 0; syscall(0 + $n, 0 + ($a // 0), 0, 0, 0, 0, 0);"
          + " print 0 + $!, \"\\n\" }";

  @TempDir Path temp;

  @Test
  void theKernelSaysNo() {
    Architecture here = Architecture.fromJavaName(System.getProperty("os.arch")).orElseThrow();
    TreeMap<String, Integer> expected = new TreeMap<>();
    for (DeniedCall call : DeniedCall.values()) {
      call.number(here).ifPresent(number -> expected.put(Integer.toString(number), EPERM));
    }
    expected.put(here.clone3Call() + "", ENOSYS);
    expected.put(here.cloneCall() + "," + 0x1000_0000, EPERM); // CLONE_NEWUSER
    int vsock = 40;
    expected.put(here.socketCall() + "," + vsock, EAFNOSUPPORT);
    if (here.hasX32()) {
      expected.put(Integer.toString(0x4000_0000 + 39), ENOSYS);
    }
    try (BubblewrapSandbox sandbox = Sandboxes.of(temp.resolve("sandbox"), Clock.system())) {
      List<String> command = new ArrayList<>(List.of("perl", "-e", ASK));
      command.addAll(expected.keySet());
      Runs.Outcome outcome = Runs.run(sandbox, Runs.request(command, Runs.LIMITS));
      assertThat(outcome.end()).isEqualTo(new SandboxEnd.Exited(0));
      assertThat(outcome.out().lines().map(Integer::parseInt).toList())
          .as(expected.keySet().stream().collect(Collectors.joining(" ")))
          .isEqualTo(List.copyOf(expected.values()));
    }
  }
}
