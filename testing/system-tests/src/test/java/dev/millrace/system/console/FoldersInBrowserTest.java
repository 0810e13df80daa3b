package dev.millrace.system.console;

import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;

import com.microsoft.playwright.Locator;
import com.microsoft.playwright.Page;
import com.microsoft.playwright.options.AriaRole;
import dev.millrace.system.process.Cli;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.zip.ZipEntry;
import java.util.zip.ZipFile;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/// What people know from other file managers.
@Tag("full")
final class FoldersInBrowserTest extends AbstractConsoleTest {
  @Test
  void filesAreSortedZippedCopiedAndMoved() throws IOException {
    try (Window window = firstRun()) {
      Locator rows = window.page().locator("#listing tbody .file");
      window.open("/files/" + ADMINISTRATOR);
      window.drop(
          Files.createDirectory(folder.resolve("Discharged")),
          Files.writeString(folder.resolve("bed2.csv"), "hr\n70\n"),
          Files.writeString(folder.resolve("bed10.csv"), "hr\n70\n71\n"));
      window.see("Uploaded 2 files");
      rows.nth(2).waitFor();
      assertThat(window.page().locator("#tray").isVisible()).isFalse();
      assertThat(rows.allInnerTexts()).containsExactly("Discharged", "bed2.csv", "bed10.csv");
      window.checkBothWidths("uploaded");
      window.follow("Size");
      window.page().locator("[aria-sort=descending]").waitFor();
      assertThat(rows.allInnerTexts()).containsExactly("Discharged", "bed10.csv", "bed2.csv");

      window.select("bed2.csv");
      window.checkBothWidths("selected");
      window.select("bed10.csv");
      try (var zip = new ZipFile(window.download(window.find(AriaRole.BUTTON, "ZIP")).toFile())) {
        assertThat(zip.stream().map(ZipEntry::getName)).containsExactly("bed10.csv", "bed2.csv");
      }
      window.press("Copy");
      window.press("Copy here");
      window.select("bed2 (2).csv");
      window.press("Move");
      window.press("Discharged");
      window.see("No subfolders");
      window.checkBothWidths("move");
      window.press("Move here");
      window.see("Moved 1 file to Discharged");
      window.see("1 file, 6 B");
    }
  }

  @Test
  void aCopyIntoASharedFolderAsksAndSkipsLaterChanges() throws Exception {
    try (Window window = firstRun()) {
      colleague(
          "for f in m1/weights.csv m2/weights.csv out/notes; do echo 1 | $MILLRACE put - admin/$f; done; $MILLRACE share admin/out/");
      window.open("/find?find=weights");
      window.page().locator("thead [type=checkbox]").check();
      window.press("Copy");
      window.press("out");
      window.see("No subfolders");
      window.check("same-names");
      window.press("Copy here");
      window.see("admin/out/m2/weights.csv");
      colleague("echo 2 | $MILLRACE put - admin/m2/weights.csv");
      colleague("$MILLRACE users add bert && $MILLRACE users grant bert admin/out/ read");
      window.press("Copy");
      window.see("Review the updated preview");
      window.checkBothWidths("change-preview");
      window.press("Copy");
      window.see("Skipped 1 file");
      window.check("skipped");
    }
  }

  private void colleague(String script) throws Exception {
    Cli.Result result = cli.shell(script);
    assertThat(result.status()).as(result.err()).isZero();
  }

  @Test
  void documentsSoundsVideosAndWorkbooksArePreviewed() throws IOException {
    try (Window window = firstRun()) {
      Page page = window.page();
      Path pdf = Files.write(folder.resolve("report.pdf"), page.pdf());
      window.open("/files/" + ADMINISTRATOR);
      window.drop(
          pdf,
          SampleFiles.sound(folder.resolve("heart.wav")),
          SampleFiles.video(page, folder.resolve("echo.webm")),
          SampleFiles.workbook(folder.resolve("beds.xlsx"), "A2"),
          SampleFiles.workbook(folder.resolve("damaged.xlsx"), "ZZZZZZ2"));
      window.see("Uploaded 5 files");

      window.follow("heart.wav");
      page.waitForCondition(
          () -> requireNonNull(page.locator("audio").evaluate("it => it.duration")).equals(1));
      window.check("audio");
      window.follow("echo.webm");
      page.waitForCondition(
          () -> requireNonNull(page.locator("video").evaluate("it => it.videoWidth")).equals(300));
      window.checkBothWidths("video");
      window.follow("beds.xlsx");
      window.see("72.5");
      window.select("beds.xlsx");
      window.checkBothWidths("workbook");
      window.open("/files/admin/view?file=damaged.xlsx");
      window.see("This file has no preview");
      window.open("/files/admin/view?file=report.pdf");
      // The picture of an empty or a blocked frame is much smaller than that of a document.
      page.waitForCondition(() -> page.locator("iframe").screenshot().length > 20_000);
      window.checkBothWidths("pdf");
    }
  }
}
