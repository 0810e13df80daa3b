package dev.millrace.worker.view;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import dev.millrace.program.Placeholder;
import dev.millrace.testkit.Tool;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.MethodSource;

/// The real shell runs each command, with a path that has all that a shell could act on.
final class PlaceholderTest {
  private static final String PATH = "/input/a  b'\"*$(echo no)`echo no`;\\{}";

  static Stream<Arguments> commands() {
    return Stream.of(
        Arguments.of("p {}", "<@>"),
        Arguments.of("p \"{}\" \"it's {}\"", "<@><it's @>"),
        Arguments.of("p --in={}.bai {}{}", "<--in=@.bai><@@>"),
        Arguments.of("p \"$(p {} '{}')\" {}", "<<@><{}>><@>"),
        Arguments.of("p \"$( (p ')') ; p {})\" '{}'", "<<)><@>><{}>"),
        Arguments.of("p '{}' \\{} $'\\'{}' \"\\\"{}\"", "<{}><{}><'{}><\"@>"),
        Arguments.of("# don't\np a#{} ${#}", "<a#@><0>"),
        Arguments.of("cat << END\n{}\nEND", "@\n"),
        Arguments.of("echo x | awk '{} END {print NR}'", "1\n"),
        Arguments.of("find /dev/null -exec printf %s '{}' \\;", "/dev/null"));
  }

  @ParameterizedTest
  @MethodSource("commands")
  void bracesAreThePathWhereverAVariableWouldBe(String command, String expected) throws Exception {
    String script = "p() { printf '<%s>' \"$@\"; }\n" + Placeholder.replace(command);
    List<String> words = List.of("env", "MILLRACE_FILE=" + PATH, "bash", "-euc", script);
    assertThat(new String(Tool.run(null, new byte[0], words).output(), UTF_8))
        .isEqualTo(expected.replace("@", PATH));
  }

  @Test
  void aCommandNamesItsInputByBracesOrByTheVariable() {
    assertThat(List.of("cat {}", "sh -c 'cat \"$MILLRACE_FILE\"'"))
        .allMatch(Placeholder::refersToInput);
    assertThat(List.of("cat", "jq '{}'", "echo '{}", "echo \\", "echo $'\\"))
        .noneMatch(Placeholder::refersToInput);
  }
}
