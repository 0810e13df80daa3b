package dev.millrace.cli;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatCode;

import java.io.IOException;
import java.io.Reader;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Properties;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/// The units in `deploy` and in the manual run commands that exist.
final class SystemdUnitsTest {
  private static final Path CHECKOUT = Path.of("../..");

  @ParameterizedTest
  @CsvSource({"monitor, monitor, node", "node, up, monitor"})
  void aUnitKeepsItsCommandRunning(String name, String command, String other) throws IOException {
    Properties unit = new Properties();
    try (Reader text = Files.newBufferedReader(CHECKOUT.resolve("deploy").resolve(file(name)))) {
      unit.load(text);
    }
    List<String> words = List.of(unit.getProperty("ExecStart").split(" ", -1));

    assertThat(CHECKOUT.resolve(Path.of("/opt/millrace").relativize(Path.of(words.getFirst()))))
        .isExecutable();
    assertThat(words.get(1)).isEqualTo(command).isIn(Commands.names());
    assertThatCode(() -> CommandPages.syntax(command).parse(words.subList(2, words.size())))
        .doesNotThrowAnyException();
    assertThat(unit)
        .containsEntry("Restart", "always")
        .containsEntry("StartLimitIntervalSec", "0")
        .containsEntry("Delegate", "yes")
        .containsEntry("TasksMax", "infinity")
        .containsEntry("Conflicts", file(other));
    assertThat(unit.getProperty("Environment").split(" ", -1))
        .contains(
            "MILLRACE_HOME=/var/lib/" + unit.getProperty("StateDirectory"),
            "XDG_CACHE_HOME=/var/cache");
  }

  @Test
  void theManualsRunnerUnitStartsAShippedScriptAndSignalsOnlyTheRunner() throws IOException {
    Path examples = CHECKOUT.resolve("docs/examples/unattended");
    Properties unit = new Properties();
    try (Reader text = Files.newBufferedReader(examples.resolve(file("qc")))) {
      unit.load(text);
    }
    List<String> words = List.of(unit.getProperty("ExecStart").split(" ", -1));

    assertThat(words.get(1)).isEqualTo("workflow");
    assertThat(CommandPages.syntax("workflow").parse(words.subList(2, words.size())).words())
        .containsExactly("mr://lab/qc/", words.getLast());
    assertThat(examples.resolve(Path.of(words.getLast()).getFileName())).isExecutable();
    assertThat(unit)
        .containsEntry("Restart", "always")
        .containsEntry("KillMode", "mixed")
        .containsKey("User")
        .doesNotContainKey("NoNewPrivileges");
  }

  private static String file(String name) {
    return "millrace-" + name + ".service";
  }
}
