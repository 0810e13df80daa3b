package dev.millrace.system.console;

import static org.assertj.core.api.Assertions.assertThat;

import com.microsoft.playwright.options.AriaRole;
import dev.millrace.system.process.Cli;
import java.nio.file.Files;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/// A patient's folder is shared, renamed, deleted, restored and erased.
@Tag("full")
final class FileLifeInBrowserTest extends AbstractConsoleTest {
  @Test
  void linksAndResultsFollowAFolderToItsEnd() throws Exception {
    Window window = firstRun();
    Files.writeString(folder.resolve("pulse.csv"), "Time [s],HR\n0,60\n1,61\n");
    Files.writeString(folder.resolve("notes.txt"), "Slept well\n");
    Cli.Result made =
        cli.shell(
            """
            set -e
            "$MILLRACE" put pulse.csv admin/bed-1/
            "$MILLRACE" put notes.txt admin/
            "$MILLRACE" run sort mr://admin/bed-1/pulse.csv mr://admin/notes.txt -o mr://admin/both.txt
            "$MILLRACE" analyse mr://admin/bed-1/pulse.csv -o mr://admin/results/
            "$MILLRACE" keep admin --files by-requests
            "$MILLRACE" mb ward
            "$MILLRACE" put notes.txt ward/jan/
            "$MILLRACE" put notes.txt ward/jan/meier/
            "$MILLRACE" put notes.txt ward/feb/
            for person in doctor archive; do "$MILLRACE" users add $person; done
            "$MILLRACE" users grant doctor ward/jan/meier/ read
            "$MILLRACE" users grant archive ward/feb/ read
            """);
    assertThat(made.status()).as(made.err()).isZero();
    window.open("/files/admin");
    share(window, "bed-1");
    window.open("/files/admin");
    share(window, "both.txt");
    window.see("The file expires before the link");
    window.checkBothWidths("file-ends");
    renameAndDelete(window);
    useTheTrash(window);
    erase(window);
    merge(window);
  }

  private static void merge(Window window) {
    window.open("/files/ward");
    window.select("jan");
    window.press("Rename");
    window.fill("New name", "feb");
    window.find(AriaRole.CHECKBOX, "Merge if a folder with this name exists").check();
    window.press("Rename");
    window.see("archive gains permission to read.");
    window.see("The permission for doctor to read in ward/jan/meier/ will move with the files.");
    window.checkBothWidths("move-question");
    window.press("Rename");
    window.see("Renamed 1 file. 1 file was not moved");
  }

  private static void share(Window window, String name) {
    window.select(name);
    window.press("Share");
    window.page().selectOption("#share-days", "30");
    window.press("Create link");
    window.see("Link created");
  }

  private static void renameAndDelete(Window window) {
    window.open("/files/admin");
    window.select("bed-1");
    window.checkBothWidths("shared-badge");
    window.press("Rename");
    window.fill("New name", "January");
    window.press("Rename");
    window.see("1 link now points to the new name");
    window.select("January");
    window.select("notes.txt");
    window.press("Delete");
    window.press("Delete data");
    window.see("1 link is suspended");
    window.open("/links");
    window.see("Folder deleted");
    window.checkBothWidths("link-states");
    window.press("Keep it until the link expires");
    window.see("The file is kept until");
  }

  private static void useTheTrash(Window window) {
    window.open("/files/admin?deleted=1");
    window.select("January");
    window.checkBothWidths("trash");
    window.press("Restore");
    window.see("Restored 1 file. 1 link works again");
    window.open("/files/admin?deleted=1");
    window.press("Empty trash");
    window.see("Files outside the trash aren’t affected");
    window.checkBothWidths("empty-trash");
    window.press("Empty trash");
    window.see("Permanently deleted 1 file");
    window.see("The trash is empty");
  }

  private static void erase(Window window) {
    window.open("/files/admin");
    window.select("January");
    window.press("Erase");
    window.page().getByLabel("Erase these results too").check();
    window.checkBothWidths("erase");
    window.press("Erase permanently");
    window.see("Erased January");
    window.checkBothWidths("erased");
    window.follow("Close");
    window.see("This folder is empty");
  }
}
