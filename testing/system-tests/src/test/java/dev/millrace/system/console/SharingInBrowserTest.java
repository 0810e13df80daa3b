package dev.millrace.system.console;

import static org.assertj.core.api.Assertions.assertThat;

import dev.millrace.system.process.Cli;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/// A stranger sends a file through an upload link, and a colleague gets it.
@Tag("full")
final class SharingInBrowserTest extends AbstractConsoleTest {
  @Test
  void aStrangersFileReachesAColleague() throws Exception {
    Story story = new Story(folder);
    for (String name : List.of(Story.USER, "mark")) {
      Cli.Result added =
          cli.shell("echo '" + PASSWORD + "' | $MILLRACE users add " + name + " --password-stdin");
      assertThat(added.status()).as(added.err()).isZero();
    }
    try (Window _ = firstRun();
        Window jane = stranger();
        Window stranger = stranger();
        Window mark = stranger()) {
      jane.signIn(Story.USER, PASSWORD);
      mark.signIn("mark", PASSWORD);
      story.sendFiles(stranger, story.askForFiles(jane));
      story.shareInbox(jane, mark, "mark");
    }
  }
}
