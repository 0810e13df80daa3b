package dev.millrace.sandbox.runtime;

import static org.assertj.core.api.Assertions.assertThat;

import dev.millrace.base.Clock;
import dev.millrace.sandbox.Runs;
import dev.millrace.sandbox.SandboxEnd;
import dev.millrace.sandbox.SandboxReport;
import dev.millrace.sandbox.os.Facts;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// The first process inside a sandbox is bubblewrap. It starts the program *before* it closes the
/// files that it needed for the set-up (among them the machine's `/proc`) and applies the filter to
/// itself. A program that ran in the meantime could read these files, and write its own code into
/// that process.
@Tag("needs:sandbox")
@Tag("needs:strace")
final class FirstProcessTest {
  /// Prints what a program could find immediately.
  private static final String LOOK =
      "grep Seccomp: /proc/1/status; for f in /proc/1/fd/*; do readlink $f; done";

  @TempDir Path temp;

  /// A copy of bubblewrap that can be slowed down. When there is a file `slow` beside it, it waits
  /// where it gives up its rights. This is its last step before it applies the filter.
  private Path slow() throws IOException {
    Path program = temp.resolve("bwrap");
    Files.writeString(
        program,
        """
        #!/bin/sh
        [ -e "$(dirname "$0")/slow" ] || exec /usr/bin/bwrap "$@"
        exec strace -D -f -qq -o /dev/null -e trace=capset -e signal=none \\
          -e inject=capset:delay_exit=200000 /usr/bin/bwrap "$@"
        """);
    Files.setPosixFilePermissions(program, PosixFilePermissions.fromString("rwxr-xr-x"));
    Files.setPosixFilePermissions(temp, PosixFilePermissions.fromString("rwxr-xr-x"));
    return program;
  }

  @Test
  void aProgramStartsWhenTheFirstProcessHasItsFilter() throws IOException {
    Facts facts = new Facts().with("bwrap", slow());
    try (BubblewrapSandbox sandbox =
        Sandboxes.of(temp.resolve("sandbox"), Clock.system(), facts, Facts.UNCHANGED)) {
      assertThat(sandbox.report()).matches(SandboxReport::complete, "complete");
      Files.createFile(temp.resolve("slow"));
      Runs.Outcome outcome = Runs.run(sandbox, LOOK);
      assertThat(outcome.end()).isEqualTo(new SandboxEnd.Exited(0));
      assertThat(outcome.out().lines().limit(1)).containsExactly("Seccomp:\t2");
      assertThat(outcome.out().lines().skip(1))
          .isNotEmpty()
          .allMatch(held -> held.startsWith("pipe:") || held.equals("anon_inode:[eventfd]"));
    }
  }
}
