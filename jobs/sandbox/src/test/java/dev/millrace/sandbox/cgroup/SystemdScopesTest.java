package dev.millrace.sandbox.cgroup;

import static org.assertj.core.api.Assertions.assertThat;

import dev.millrace.sandbox.os.Facts;
import dev.millrace.sandbox.os.ProcessStarter;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// Tests requests to systemd, with a fake program instead of `busctl`. The campaign in
/// `system-tests/sandbox-vm` tests them with systemd itself.
final class SystemdScopesTest {
  private static final String SERVICE = "/system.slice/x.service";

  @TempDir Path temp;
  private final ProcessStarter starter = new ProcessStarter();

  @AfterEach
  void close() {
    starter.close();
  }

  private Path busctl(String script) throws IOException {
    Path program = temp.resolve("busctl");
    Files.writeString(program, "#!/bin/sh\n" + script + "\n");
    Files.setPosixFilePermissions(program, PosixFilePermissions.fromString("rwxr-xr-x"));
    return program;
  }

  private SystemdScopes scopes(Facts facts) {
    return new SystemdScopes(facts, starter, "millrace-x");
  }

  private static Scopes.Response ask(SystemdScopes scopes, String group) {
    return scopes.requestScope(Path.of(group), Path.of("/nonexistent"));
  }

  @Test
  void theScopeBeginsWithAProcessThatEndsWhenItIsGivenBack() throws IOException {
    Path asked = temp.resolve("asked");
    Path busctl = busctl("echo \"$*\" > " + asked);
    Facts facts =
        new Facts()
            .with("busctl", busctl)
            .userId(0)
            .cgroupMembership("0::/y/millrace-x-PID.scope\n");
    long held;
    try (SystemdScopes scopes = scopes(facts)) {
      Scopes.Response.Granted granted = (Scopes.Response.Granted) ask(scopes, SERVICE);
      held = granted.process();
      assertThat(granted.groups()).isEqualTo("0::/y/millrace-x-" + held + ".scope\n");
      assertThat(held).isNotEqualTo(ProcessHandle.current().pid());
      assertThat(Files.readString(asked))
          .contains("--system", " millrace-x-" + held + ".scope fail ", " PIDs au 1 " + held + " ");
      assertThat(ProcessHandle.of(held)).isPresent();
    }
    ProcessHandle.of(held).ifPresent(process -> process.onExit().join());
  }

  @Test
  void aNodeInALoginSessionIsItselfInTheScope() throws IOException {
    Path asked = temp.resolve("asked");
    Path busctl = busctl("echo \"$XDG_RUNTIME_DIR $*\" > " + asked);
    Facts facts =
        new Facts()
            .with("busctl", busctl)
            .userId(1234)
            .environment("XDG_RUNTIME_DIR", null)
            .cgroupMembership("0::/y/millrace-x-PID.scope\n");
    try (SystemdScopes scopes = scopes(facts)) {
      Scopes.Response.Granted granted =
          (Scopes.Response.Granted) ask(scopes, "/user.slice/user-1234.slice/session-1.scope");
      assertThat(granted.process()).isEqualTo(ProcessHandle.current().pid());
      assertThat(Files.readString(asked)).startsWith("/run/user/1234 --user ");
    }
  }

  @Test
  void whyThereIsNoneIsTold() throws IOException {
    Facts facts = new Facts().with("busctl", busctl("echo 'Access denied' >&2; exit 1")).userId(0);
    try (SystemdScopes scopes = scopes(facts)) {
      assertThat(ask(scopes, SERVICE))
          .isEqualTo(new Scopes.Response.Refused("systemd gave no other group: Access denied"));
    }
    try (SystemdScopes scopes = scopes(facts.without("busctl"))) {
      assertThat(ask(scopes, SERVICE))
          .isEqualTo(
              new Scopes.Response.Refused(
                  "busctl is not installed, and it is needed to ask systemd for another group"));
    }
    try (SystemdScopes scopes = scopes(facts.userId(1234))) {
      assertThat(ask(scopes, SERVICE))
          .isEqualTo(
              new Scopes.Response.Refused(
                  "it belongs to a service whose unit has no Delegate=yes"));
    }
  }
}
