package dev.millrace.sandbox.runtime;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.millrace.base.Clock;
import dev.millrace.base.ErrorCode;
import dev.millrace.base.MillraceException;
import dev.millrace.base.SandboxLevel;
import dev.millrace.sandbox.IsolationProperty;
import dev.millrace.sandbox.Runs;
import dev.millrace.sandbox.SandboxReport;
import dev.millrace.sandbox.SandboxReport.Property;
import dev.millrace.sandbox.cgroup.MachineGroups;
import dev.millrace.sandbox.os.Facts;
import dev.millrace.testkit.SettableClock;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.function.UnaryOperator;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/// Tests the sandbox's self-test, on this machine and on simulated machines that lack something.
@Tag("full")
@Tag("needs:landlock")
@Tag("needs:root")
@Tag("needs:sandbox")
final class SelfTestTest {
  @TempDir Path temp;

  private BubblewrapSandbox sandbox(Facts facts, UnaryOperator<List<String>> weakened) {
    return Sandboxes.of(temp.resolve("sandbox"), Clock.system(), facts, weakened);
  }

  private static Property property(SandboxReport report, IsolationProperty trait) {
    return report.properties().stream()
        .filter(property -> property.name().equals(trait.title()))
        .findFirst()
        .orElseThrow();
  }

  private static List<String> missing(SandboxReport report) {
    return report.properties().stream()
        .filter(property -> !property.holds())
        .map(Property::name)
        .toList();
  }

  @Test
  void everythingHoldsHere() {
    try (BubblewrapSandbox sandbox = sandbox(new Facts(), Facts.UNCHANGED)) {
      SandboxReport report = sandbox.report();
      assertThat(missing(report)).isEmpty();
      assertThat(report.unenforcedLimits()).isEmpty();
      assertThat(report).matches(SandboxReport::complete, "complete");
      assertThat(report.properties())
          .extracting(Property::name)
          .containsExactlyElementsOf(
              Arrays.stream(IsolationProperty.values()).map(IsolationProperty::title).toList());
      assertThat(report.properties()).allMatch(property -> property.remedy().isEmpty());
      assertThat(sandbox.report()).isSameAs(report);
    }
  }

  /// The self-test must notice when a part of the sandbox is missing.
  @ParameterizedTest
  @CsvSource({
    "--unshare-net, , NETWORK",
    "--remount-ro / --clearenv, --clearenv, READ_ONLY",
    "--remount-ro /dev, , READ_ONLY",
    "--proc /proc, --ro-bind / /host --proc /proc, HOST_FILES",
    "--proc /proc, --ro-bind /etc/hostname /etc/hostname --proc /proc, HOST_FILES",
    "--unshare-pid, , PROCESSES",
    "--clearenv, --clearenv --setenv MASTER_KEY x, ENVIRONMENT",
    "--seccomp 9, , SYSTEM_CALLS",
    "--size [0-9]+ --tmpfs /tmp, --tmpfs /tmp, SCRATCH",
    "--size [0-9]+ --tmpfs /dev/shm, --tmpfs /dev/shm, SCRATCH",
    "--cap-drop ALL, --cap-add ALL, PRIVILEGES"
  })
  void aSandboxThatIsWeakerIsFoundOut(String part, String instead, IsolationProperty trait) {
    UnaryOperator<List<String>> weakened =
        options -> {
          String all = String.join(" ", options);
          assertThat(all).containsPattern(part);
          String changed = all.replaceAll(part, instead == null ? "" : instead).strip();
          return new ArrayList<>(List.of(changed.split(" +")));
        };
    try (BubblewrapSandbox sandbox = sandbox(new Facts(), weakened)) {
      SandboxReport report = sandbox.report();
      assertThat(missing(report)).contains(trait.title());
      assertThat(property(report, trait).detail()).startsWith("broken: ");
      assertThatThrownBy(() -> sandbox.start(Runs.script("true")))
          .isInstanceOfSatisfying(
              MillraceException.class,
              e -> assertThat(e.code()).isEqualTo(ErrorCode.SANDBOX_INCOMPLETE));
    }
  }

  @Test
  void nestedUserNameSpacesAreRefusedWithoutTheFilterToo() {
    UnaryOperator<List<String>> unfiltered =
        options -> {
          List<String> left = new ArrayList<>(options);
          int at = left.indexOf("--seccomp");
          left.subList(at, at + 2).clear();
          return left;
        };
    try (BubblewrapSandbox sandbox = sandbox(new Facts(), unfiltered)) {
      assertThat(property(sandbox.report(), IsolationProperty.SYSTEM_CALLS).detail())
          .isEqualTo("broken: mode of the filter of every process: Seccomp:\t0");
    }
  }

  @Test
  void aRetestRaisesTheLevelButNeverLowersIt() {
    Facts facts = new Facts().without("bwrap").mounts("");
    try (BubblewrapSandbox sandbox = sandbox(facts, Facts.UNCHANGED)) {
      assertThat(sandbox.report().level()).isEqualTo(SandboxLevel.RESTRICTED);
      assertThat(property(sandbox.report(), IsolationProperty.BUBBLEWRAP).remedy())
          .startsWith("apt install bubblewrap");

      facts.with("bwrap", Path.of("/usr/bin/bwrap"));
      assertThat(sandbox.retest().level()).isEqualTo(SandboxLevel.WATCHED);

      facts.without("bwrap");
      assertThat(sandbox.retest().level()).isEqualTo(SandboxLevel.WATCHED);
      assertThat(Runs.run(sandbox, "pwd").out()).isEqualTo("/tmp\n");
    }
  }

  @Test
  void bubblewrapWithoutTheNewerOptionsIsWatched() throws IOException {
    Path old =
        program(
            "bwrap",
            "#!/bin/sh\n[ \"$1\" = --help ] || exec /usr/bin/bwrap \"$@\"\n/usr/bin/bwrap --help | grep -vE -e '"
                + String.join("|", BwrapOptions.OPTIONAL)
                + "'\n");
    UnaryOperator<List<String>> checked =
        options -> {
          assertThat(options).doesNotContainAnyElementsOf(BwrapOptions.OPTIONAL);
          return options;
        };
    try (BubblewrapSandbox sandbox = sandbox(new Facts().with("bwrap", old), checked)) {
      assertThat(missing(sandbox.report())).containsExactly("exact limits", "reuse");
      assertThat(sandbox.report().level()).isEqualTo(SandboxLevel.WATCHED);
      assertThat(Runs.run(sandbox, "echo hi").out()).isEqualTo("hi\n");
    }
  }

  @ParameterizedTest
  @CsvSource({"0, true", "7, false"})
  void onlyAnIdleTunnelDeviceIsTolerated(int packets, boolean holds) throws IOException {
    Path devices =
        program(
            "dev", "head\nhead\n    lo: 5 1 0\n tunl0:    0 0 0\n  sit0: 0 " + packets + " 0\n");
    Path sed =
        program(
            "sed",
            "#!/bin/sh\n[ \"$2\" != /proc/net/dev ] || set -- \"$1\" /usr/local/bin/dev\nexec /usr/bin/sed \"$@\"\n");
    UnaryOperator<List<String>> withTunnels =
        options -> {
          List<String> all = new ArrayList<>(options);
          all.addAll(
              all.indexOf("--proc"),
              List.of(
                  "--tmpfs",
                  "/usr/local/bin",
                  "--ro-bind",
                  sed.toString(),
                  "/usr/local/bin/sed",
                  "--ro-bind",
                  devices.toString(),
                  "/usr/local/bin/dev"));
          return all;
        };
    try (BubblewrapSandbox sandbox = sandbox(new Facts(), withTunnels)) {
      assertThat(property(sandbox.report(), IsolationProperty.NETWORK).holds()).isEqualTo(holds);
    }
  }

  private Path program(String name, String script) throws IOException {
    Path program = temp.resolve(name);
    Files.writeString(program, script);
    Files.setPosixFilePermissions(program, PosixFilePermissions.fromString("rwxr-xr-x"));
    Files.setPosixFilePermissions(temp, PosixFilePermissions.fromString("rwxr-xr-x"));
    return program;
  }

  @Test
  void userNameSpacesThatAreForbiddenAreNamedWithTheirRemedy() throws IOException {
    // A machine on which no one may create a user namespace, simulated inside its own user
    // namespace.
    Path forbidden =
        program(
            "bwrap",
            """
            #!/bin/sh
            exec unshare --user --map-root-user sh -c \\
              'echo 0 > /proc/sys/user/max_user_namespaces; exec bwrap "$@"' bwrap "$@"
            """);
    try (BubblewrapSandbox sandbox =
        sandbox(new Facts().with("bwrap", forbidden), Facts.UNCHANGED)) {
      SandboxReport report = sandbox.report();

      Property spaces = property(report, IsolationProperty.NAMESPACES);
      assertThat(spaces.holds()).isFalse();
      assertThat(spaces.detail()).startsWith("bwrap: ").contains("ENOSPC");
      assertThat(spaces.remedy()).contains("sysctl -w user.max_user_namespaces=10000");
      assertThat(report.level()).isEqualTo(SandboxLevel.RESTRICTED);
      assertThat(missing(report)).containsExactly(IsolationProperty.NAMESPACES.title());
    }
  }

  @Test
  void aBrokenBubblewrapIsRefusedUntilItIsRepaired() throws IOException {
    Path old =
        program(
            "bwrap",
            "#!/bin/sh\necho 'bwrap: Creating new namespace failed: Cannot allocate memory' >&2\nexit 1\n");
    SettableClock clock = new SettableClock(0);
    Facts facts = new Facts().with("bwrap", old);
    try (var sandbox = Sandboxes.of(temp.resolve("sandbox"), clock, facts, Facts.UNCHANGED)) {
      assertThat(sandbox.report().refusal()).contains("Cannot allocate memory");
      facts.with("bwrap", Path.of("/usr/bin/bwrap"));
      clock.advanceMillis(10_000);
      assertThat(missing(sandbox.report())).isEmpty();
    }
  }

  @Test
  void aSlowMachineIsGivenTime() throws IOException {
    Path slow = program("bwrap", "#!/bin/sh\nsleep 1.2\nexec /usr/bin/bwrap \"$@\"\n");
    try (BubblewrapSandbox sandbox = sandbox(new Facts().with("bwrap", slow), Facts.UNCHANGED)) {
      assertThat(missing(sandbox.report())).isEmpty();
    }
  }

  @Test
  void aSandboxThatAppArmorForbidsIsNamedWithItsRemedy() throws IOException {
    Path forbidden =
        program(
            "bwrap",
            "#!/bin/sh\necho 'bwrap: setting up uid map: Permission denied' >&2\nexit 1\n");
    Facts facts =
        new Facts()
            .with("bwrap", forbidden)
            .kernelSetting("kernel/apparmor_restrict_unprivileged_userns", "1");
    try (BubblewrapSandbox sandbox = sandbox(facts, Facts.UNCHANGED)) {
      assertThat(sandbox.report().level()).isEqualTo(SandboxLevel.RESTRICTED);
      assertThat(property(sandbox.report(), IsolationProperty.NAMESPACES).remedy())
          .contains("/etc/apparmor.d/bwrap");
    }
  }

  @Test
  void whereProcessorsAreNotLimitedProgramsRunAndTheReportSaysSo() throws IOException {
    try (MachineGroups groups = new MachineGroups();
        BubblewrapSandbox sandbox = sandbox(groups.without("cpu"), Facts.UNCHANGED)) {
      SandboxReport report = sandbox.report();
      Property processor = property(report, IsolationProperty.PROCESSOR_LIMIT);
      assertThat(missing(report)).containsExactly(IsolationProperty.PROCESSOR_LIMIT.title());
      assertThat(processor.needed()).isFalse();
      assertLacking(processor, "cpu", groups.version());
      assertThat(report).matches(SandboxReport::complete, "complete");
      assertThat(report.unenforcedLimits()).containsExactly("processors");
      assertThat(Runs.run(sandbox, "echo hi").out()).isEqualTo("hi\n");
    }
  }

  @ParameterizedTest
  @CsvSource({"memory, MEMORY", "pids, PROCESS_LIMIT"})
  void aMissingControllerIsReplacedByPolling(String controller, IsolationProperty trait)
      throws IOException {
    try (MachineGroups groups = new MachineGroups();
        BubblewrapSandbox sandbox = sandbox(groups.without(controller), Facts.UNCHANGED)) {
      SandboxReport report = sandbox.report();
      assertThat(missing(report)).containsExactly("exact limits");
      assertThat(report.holds(trait)).isTrue();
      assertThat(report.level()).isEqualTo(SandboxLevel.WATCHED);
    }
  }

  private static void assertLacking(Property property, String controller, int version) {
    assertThat(property.detail())
        .isEqualTo("no controller '" + controller + "' for control groups version " + version);
    assertThat(property.remedy())
        .contains(version == 1 ? "mkdir -p /sys/fs/cgroup/" : "Delegate=yes");
  }

  @Test
  void withoutControlGroupsTheRestHoldsStill() {
    try (BubblewrapSandbox sandbox = sandbox(new Facts().mounts(""), Facts.UNCHANGED)) {
      assertThat(missing(sandbox.report()))
          .containsExactly("exact limits", IsolationProperty.PROCESSOR_LIMIT.title());
    }
  }

  @Test
  void whatElseAMachineCanLackIsNamed() {
    try (BubblewrapSandbox sandbox = sandbox(new Facts().without("setpriv"), Facts.UNCHANGED)) {
      assertThat(property(sandbox.report(), IsolationProperty.BUBBLEWRAP).detail())
          .contains("without setpriv");
    }
    try (BubblewrapSandbox sandbox = sandbox(new Facts().architecture("sparc"), Facts.UNCHANGED)) {
      assertThat(sandbox.report().refusal()).contains("no filter for the architecture sparc");
    }
    Facts nowhere = new Facts().publicFolders(List.of(Path.of("/proc/none")));
    try (BubblewrapSandbox sandbox = sandbox(nowhere, Facts.UNCHANGED)) {
      assertThat(sandbox.report().refusal())
          .contains("none of [/proc/none] can be created so that all users can enter it");
    }
  }
}
