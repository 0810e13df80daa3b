package dev.millrace.console.frame;

import static org.assertj.core.api.Assertions.assertThat;

import dev.millrace.testkit.Checkout;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

class AssetsTest {
  /// Scripts are served without their indentation, which would change the text of such a literal.
  @Test
  void noScriptHasATemplateLiteralThatSpansLines() throws IOException {
    Path folder =
        Checkout.resolve("frontends/console/src/main/resources/dev/millrace/console/assets");
    try (Stream<Path> files = Files.list(folder)) {
      List<Path> scripts = files.filter(it -> it.toString().endsWith(".js")).toList();
      assertThat(scripts).isNotEmpty();
      for (Path script : scripts) {
        assertThat(Files.readAllLines(script))
            .as(script.getFileName().toString())
            .allMatch(line -> line.chars().filter(c -> c == '`').count() % 2 == 0);
      }
    }
  }
}
