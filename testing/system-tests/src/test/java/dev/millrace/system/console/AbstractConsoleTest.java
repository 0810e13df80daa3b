package dev.millrace.system.console;

import static org.assertj.core.api.Assertions.assertThat;

import dev.millrace.system.process.Cli;
import dev.millrace.system.process.UpNode;
import dev.millrace.testkit.Await;
import java.io.IOException;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.function.Consumer;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.io.TempDir;

/// A new node under `millrace up`, and a browser. Both take seconds to start, so a test is a whole
/// story.
@Tag("needs:chromium")
abstract class AbstractConsoleTest {
  static final String ADMINISTRATOR = "admin";
  static final String PASSWORD = "correct horse battery";

  @TempDir Path folder;
  Cli cli;
  private UpNode node;
  private URI firstRunLink;
  private Chromium chromium;

  @BeforeEach
  void start() throws IOException, InterruptedException {
    cli = Cli.of(folder.resolve("home"), folder);
    node = UpNode.start(cli);
    chromium = new Chromium();
    firstRunLink = node.firstRunLink();
  }

  @AfterEach
  void stop() throws IOException {
    try (var _ = node;
        var _ = chromium) {
      assertThat(Files.readString(cli.home().resolve("logs/millrace.log")))
          .doesNotContain("event=request-bug");
    }
  }

  /// A window without a session.
  final Window stranger() {
    return chromium.open(firstRunLink.resolve("/").toString());
  }

  /// The window of the first administrator.
  final Window firstRun() {
    Window window = stranger();
    window.firstRun(firstRunLink, ADMINISTRATOR, PASSWORD);
    return window;
  }

  /// Runs `millrace login` without a name, and returns what it has said.
  ///
  /// @param person gets the address that the command prints
  final String logIn(Cli pc, URI console, int status, Consumer<String> person) throws Exception {
    Path said = folder.resolve("login.txt");
    Process login =
        pc.builder(pc.words("login", console.toString()))
            .redirectErrorStream(true)
            .redirectOutput(said.toFile())
            .start();
    try {
      String line =
          Await.until("the address", () -> Files.readString(said), text -> text.contains("\n"));
      assertThat(line).contains("confirm the code");
      person.accept(line.replaceFirst("(?s).*open (\\S+).*", "$1"));
      assertThat(login.waitFor()).as(Files.readString(said)).isEqualTo(status);
      return Files.readString(said);
    } finally {
      login.destroyForcibly();
    }
  }

  final List<String> saidByUp() {
    return node.said();
  }

  final void killNode() throws InterruptedException {
    node.process().toHandle().destroyForcibly();
    node.process().waitFor();
  }

  /// Kills the node, and starts it again on the same port.
  final void restartNode() throws IOException, InterruptedException {
    killNode();
    // The address of the killed node would pass for that of the new one.
    Files.deleteIfExists(cli.home().resolve("node"));
    node = UpNode.start(cli, firstRunLink.getPort());
  }
}
