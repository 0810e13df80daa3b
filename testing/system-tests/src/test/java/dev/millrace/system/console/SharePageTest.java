package dev.millrace.system.console;

import static org.assertj.core.api.Assertions.assertThat;

import com.microsoft.playwright.options.AriaRole;
import dev.millrace.system.process.Cli;
import java.io.IOException;
import java.nio.file.Files;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/// A person without an account follows a share link.
@Tag("full")
final class SharePageTest extends AbstractConsoleTest {
  @Test
  void aStrangerEntersThePasswordBrowsesAndUsesUpTheLink()
      throws IOException, InterruptedException {
    Files.createDirectories(folder.resolve("study/night"));
    Files.writeString(folder.resolve("study/night/pulse.csv"), "55\n");
    Files.writeString(folder.resolve("study/notes.txt"), "notes");
    Files.writeString(folder.resolve("password"), PASSWORD);
    cli.run("mb", "lab");
    cli.run("put", "study", "lab/study");
    Cli.Result shared =
        cli.shell("$MILLRACE share lab/study/ --limit 1 --password-stdin < password");
    assertThat(shared.status()).as(shared.err()).isZero();
    String url = shared.out().strip();

    try (Window window = stranger()) {
      window.open(url);
      window.fill("Password", "wrong");
      window.press("Open");
      window.see("it is incorrect");
      window.check("share-locked");
      window.fill("Password", PASSWORD);
      window.press("Open");
      window.seePage("study");
      window.check("share-folder");
      window.open(url + "?path=notes.txt");
      window.check("share-file");
      window.follow("Parent folder");
      window.follow("night");
      assertThat(window.download(window.find(AriaRole.LINK, "pulse.csv"))).hasContent("55\n");
      window.open(url);
      window.see("reached its download limit");
      window.check("share-used-up");
    }
  }
}
