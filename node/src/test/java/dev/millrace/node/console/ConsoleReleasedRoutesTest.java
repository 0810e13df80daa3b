package dev.millrace.node.console;

import static java.nio.charset.StandardCharsets.UTF_8;
import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;

import dev.millrace.client.access.Role;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// The console keeps the routes of earlier releases, for bookmarks and for pages that stay open
/// during an upgrade.
@Tag("slow")
final class ConsoleReleasedRoutesTest {
  private static ConsoleNode console;
  private static ConsoleUser ada;

  @BeforeAll
  static void start(@TempDir Path home) {
    console = new ConsoleNode(home);
    ada = console.add("ada", Role.USER);
  }

  @AfterAll
  static void stop() {
    console.close();
  }

  @Test
  void noReleasedRouteHasDisappeared() throws IOException {
    List<String> routes =
        console.routes().stream().map(it -> it.method() + " " + it.template()).sorted().toList();
    Files.write(Path.of("target/routes.txt"), routes);
    try (InputStream released = requireNonNull(getClass().getResourceAsStream("routes.txt"))) {
      assertThat(routes).containsAll(new String(released.readAllBytes(), UTF_8).lines().toList());
    }
  }

  @Test
  void theRulePagesOfRelease06GetTheirFragments() {
    assertThat(ada.get("/files/ada/rule-options?folder=in/&program=count").one("#options").html())
        .contains("output-extension");
    assertThat(ada.get("/rules/lines/prune").body())
        .contains("Delete these results?", "/rules/lines/prune");
  }

  @Test
  void theLogTabOfRelease06GetsItsUpdate() {
    console.put("ada", "a.txt", "x\n");
    String page = ada.post("/jobs", "program", "count", "path", "ada/a.txt").header("Location");
    assertThat(ada.get("/live" + page + "/log?shown=1").one("#logs").text())
        .contains("standard error");
  }
}
