package dev.millrace.system.runs;

import dev.millrace.base.SandboxLevel;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;

/// Runs on a machine with neither bubblewrap nor Landlock.
@Tag("full")
@Tag("needs:sandbox")
final class UnisolatedRunContractTest extends AbstractRunContractTest {
  /// Runs a command under a seccomp filter with four instructions: load the number of the system
  /// call, compare it with that of `landlock_create_ruleset`, return ENOSYS, and allow.
  private static final String WITHOUT_LANDLOCK =
      """
      import ctypes, os, struct, sys
      steps = (0x20, 0, 0, 0), (0x15, 0, 1, 444), (6, 0, 0, 0x50026), (6, 0, 0, 0x7FFF0000)
      code = ctypes.create_string_buffer(b"".join(struct.pack("HBBI", *step) for step in steps))
      program = struct.pack("HP", len(steps), ctypes.addressof(code))
      assert ctypes.CDLL(None).prctl(22, ctypes.c_ulong(2), program) == 0
      os.execvp(sys.argv[1], sys.argv[1:])
      """;

  UnisolatedRunContractTest() {
    super(
        SandboxLevel.NONE,
        Stream.concat(
                WITHOUT_BUBBLEWRAP.stream(), Stream.of("/usr/bin/python3", "-c", WITHOUT_LANDLOCK))
            .toList());
  }
}
