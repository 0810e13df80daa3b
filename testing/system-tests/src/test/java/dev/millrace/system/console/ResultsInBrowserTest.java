package dev.millrace.system.console;

import static org.assertj.core.api.Assertions.assertThat;

import com.microsoft.playwright.options.AriaRole;
import java.io.IOException;
import java.nio.file.Files;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/// Jane picks files for a job, and shares, saves and deletes its result, without typing a path.
@Tag("full")
final class ResultsInBrowserTest extends AbstractConsoleTest {
  @Test
  void janePacksHerFilesAndKeepsTheArchive() throws IOException {
    Story story = new Story(folder);
    try (Window administrator = firstRun();
        Window jane = stranger()) {
      story.makeTheUser(administrator);
      jane.signIn(Story.USER, Story.PASSWORD);
      story.openFiles(jane);
      jane.drop(story.recordings(), Files.writeString(folder.resolve("letter.txt"), "Dear Tom\n"));
      jane.see("Uploaded 3 files");

      jane.follow("Jobs");
      jane.follow("New job");
      jane.select("letter.txt");
      jane.press("Recordings");
      jane.select("holter.edf");
      assertThat(jane.page().getByLabel("level").isVisible()).isFalse();
      jane.checkBothWidths("pick-inputs");
      jane.press("Start job");
      jane.see("ward-3.zip");
      jane.checkBothWidths("result");

      jane.press("Save to Files");
      jane.press("Recordings");
      jane.see("No subfolders");
      jane.checkBothWidths("save-result");
      jane.press("Save");
      jane.seePage("Recordings");
      jane.press("Share");
      jane.press("Create link");
      jane.see("This link works only on this computer");
      jane.checkBothWidths("local-link");
      jane.follow("Enable network access");
      jane.seePage("Network access");
      jane.checkBothWidths("network");

      jane.follow("Jobs");
      jane.seePage("Jobs");
      jane.checkBothWidths("jobs");
      jane.follow("archive on letter.txt, holter.edf in ward-3");
      jane.press("Delete");
      jane.press("Delete the result");
      jane.see("The result is unavailable");

      jane.open("/jobs/new?input=ward-3/letter.txt");
      jane.find(AriaRole.CHECKBOX, "Save the result to Files").check();
      jane.press("Recordings");
      jane.see("No subfolders");
      jane.checkBothWidths("pick-output");
      jane.press("Start job");
      jane.follow("Edit and run again");
      jane.see("Use the same input");
      jane.checkBothWidths("edit-job");
      jane.press("Start job");
      jane.see("Files that will be replaced (1)");
      jane.checkBothWidths("replace-result");
      jane.press("Start job");
      jane.follow("Show in Files");
      jane.seePage("Recordings");
      jane.see("letter.txt.zst");
      jane.see("ward-3.zip");
    }
  }
}
