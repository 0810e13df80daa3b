package dev.millrace.node.console;

import static org.assertj.core.api.Assertions.assertThat;

import dev.millrace.client.access.Role;
import dev.millrace.model.JobId;
import dev.millrace.node.fixture.Lab;
import java.nio.file.Path;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

@Tag("needs:sandbox")
final class ConsoleSqlTest {
  @Test
  void anAccountWithoutShellCommandsAsksAndNoOtherSeesIt(@TempDir Path home) {
    try (var console = new ConsoleNode(home)) {
      ConsoleUser ada = console.add("ada", Role.USER);
      console.put("ada", "it's.csv", "ward,change\n<b>north,-1\nsouth,3\n");
      String query = ada.get("/sql?file=mr://ada/it's.csv").one("#query").val();
      ada.post("/sql", "query", query);
      JobId job = Lab.ended(console.node(), console.node().jobs().list().getFirst()).id();

      var page = ada.get("/sql/" + job).html();
      assertThat(page.select("td").eachText()).containsExactly("<b>north", "-1", "south", "3");
      assertThat(page.select(".bars rect").eachAttr("x")).containsExactly("0.0", "25.0");
      assertThat(ada.get("/jobs/" + job).status()).isEqualTo(200);

      ConsoleUser bob = console.add("bob", Role.USER);
      assertThat(bob.get("/sql/" + job).status()).isEqualTo(404);
      assertThat(bob.post("/sql/" + job + "/export").status()).isEqualTo(404);
      assertThat(bob.post("/sql", "query", query).status()).isEqualTo(404);
    }
  }
}
