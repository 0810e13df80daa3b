package dev.millrace.sandbox;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/// What [ControlGroups] of both versions promise in addition, tested with this machine's kernel.
abstract class AbstractKernelGroupsTest extends AbstractControlGroupsTest {
  /// Starts a shell that joins the group and then runs the script. Waits for the first output of
  /// the script.
  private static Process join(ControlGroup group, String script) throws IOException {
    String join = "for file; do echo 0 > \"$file\" || exit 97; done; ";
    List<String> words = new ArrayList<>(List.of("sh", "-c", join + script, "sh"));
    group.joins().forEach(file -> words.add(file.toString()));
    Process process = new ProcessBuilder(words).start();
    assertThat(process.getInputStream().read()).isPositive();
    return process;
  }

  /// Kills all processes in the group, repeatedly, like an attempt: a new process can start in the
  /// meantime.
  private static void end(ControlGroup group) {
    while (!group.empty()) {
      group.killAll();
      Thread.onSpinWait();
    }
    while (!group.remove()) {
      Thread.onSpinWait();
    }
  }

  @Test
  void aGroupCanBeJoinedAlsoWhenItIsMadeAgain() throws IOException {
    for (int i = 0; i < 2; i++) {
      ControlGroup group = groups.make("a1");
      assertThat(group.joins()).isNotEmpty();
      end(group);
    }
  }

  @Test
  void whoeverIsBornInAGroupStaysInItAndIsKilledWithIt() throws IOException {
    ControlGroup group = groups.make("a1");
    Process process = join(group, "setsid sh -c 'sleep 1000 & echo on; sleep 1000' & wait");
    Set<ProcessHandle> processes =
        Stream.concat(Stream.of(process.toHandle()), process.descendants())
            .collect(Collectors.toSet());
    assertThat(processes).hasSizeGreaterThan(2);
    assertThat(group.empty()).isFalse();
    assertThat(group.remove()).as("with processes in it").isFalse();
    end(group);
    processes.forEach(each -> each.onExit().join());
  }

  @Test
  void anotherGroupIsLeftAlone() throws IOException {
    ControlGroup one = groups.make("a1");
    ControlGroup other = groups.make("a2");
    Process first = join(one, "echo on; sleep 1000");
    Process second = join(other, "echo on; read -r line; exit 3");
    end(one);
    first.onExit().join();
    assertThat(other.empty()).isFalse();
    second.getOutputStream().close();
    assertThat(second.onExit().join().exitValue()).isEqualTo(3);
    end(other);
  }

  @Test
  void aFrozenGroupStandsStillAndGoesOn() throws IOException {
    assertThat(groups.controllers()).contains(Controller.FREEZER, Controller.CPUACCT);
    ControlGroup group = groups.make("a1");
    Process process = join(group, "echo on; while :; do :; done");
    group.freeze(true);
    long used = group.cpuNanos();
    assertThat(used).isPositive();
    Process busy =
        new ProcessBuilder("sh", "-c", "i=0; while [ $i -lt 9999 ]; do i=$((i+1)); done").start();
    busy.onExit().join();
    assertThat(group.cpuNanos()).isEqualTo(used);
    group.freeze(false);
    while (group.cpuNanos() == used) {
      Thread.onSpinWait();
    }
    end(group);
    process.onExit().join();
  }

  @Test
  void closingEndsWhatIsLeftAndRemovesAllFolders() throws IOException {
    ControlGroup group = groups.make("a1");
    Process process = join(group, "echo on; sleep 1000");
    group.freeze(true);
    List<Path> folders =
        group.joins().stream().map(file -> file.resolve("../..").normalize()).toList();
    assertThat(folders).allMatch(folder -> folder.toFile().isDirectory());
    groups.close();
    process.onExit().join();
    assertThat(folders).noneMatch(folder -> folder.toFile().exists());
  }
}
