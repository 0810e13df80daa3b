package dev.millrace.sandbox.cgroup;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

/// Tests the requests to systemd.
final class ScopeCallTest {
  private static final Path BUSCTL = Path.of("/usr/bin/busctl");

  private static String words(ScopePlan plan, String group, Map<String, String> limits) {
    List<String> words =
        ScopeCall.commandLine(
            BUSCTL,
            plan,
            "millrace-x-7.scope",
            7,
            Path.of(group),
            file -> limits.getOrDefault(file, ""));
    return String.join(" ", words);
  }

  @Test
  void aLoginSessionsNodeAsksTheUsersManagerForAScopeWithItself() {
    assertThat(words(ScopePlan.USER_MOVED, "/user.slice/user-1000.slice/session-1.scope", Map.of()))
        .isEqualTo(
            "/usr/bin/busctl --user --quiet call org.freedesktop.systemd1"
                + " /org/freedesktop/systemd1 org.freedesktop.systemd1.Manager"
                + " StartTransientUnit ssa(sv)a(sa(sv)) millrace-x-7.scope fail 4"
                + " Description s Programs run by Millrace PIDs au 1 7 Delegate b true"
                + " CollectMode s inactive-or-failed 0");
  }

  @Test
  void aServicesProgramsStayInItsSliceAndWithinItsLimits() {
    Map<String, String> limits =
        Map.of(
            "memory.max", "1073741824",
            "memory.high", "max",
            "pids.max", "4915",
            "cpu.max", "150000 100000");
    assertThat(words(ScopePlan.SYSTEM_BESIDE, "/lab.slice/lab-x.slice/millrace.service", limits))
        .contains(" --system ")
        .contains(" fail 8 Description")
        .contains(" Slice s lab-x.slice MemoryMax t 1073741824 TasksMax t 4915")
        .endsWith(" CPUQuotaPerSecUSec t 1500000 0");
  }

  @Test
  void whatIsNotLimitedStaysUnlimited() {
    Map<String, String> limits =
        Map.of("memory.max", "max", "pids.max", "max", "cpu.max", "max 100000");
    assertThat(words(ScopePlan.SYSTEM_BESIDE, "/system.slice/x.service", limits))
        .contains(" Slice s system.slice TasksMax t 18446744073709551615 0")
        .doesNotContain("Memory", "Quota");
  }
}
