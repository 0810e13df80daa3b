package dev.millrace.system.console;

import static org.assertj.core.api.Assertions.assertThat;

import com.microsoft.playwright.options.AriaRole;
import dev.millrace.system.process.Cli;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// An administrator sets up the first backup.
@Tag("full")
final class BackupInBrowserTest extends AbstractConsoleTest {

  @Test
  void anAdministratorSetsUpABackupSeesItFailAndConfirmsARestore(@TempDir Path disk)
      throws Exception {
    String key;
    try (Window window = firstRun()) {
      window.follow("Backup");
      window.seePage("Backup");
      window.see("No backup yet.");
      window.checkBothWidths("backup-none");
      window.press("Back up to an S3 server");
      window.see("Secret key");
      window.checkBothWidths("backup-s3");
      window.press("Cancel");
      window.press("Back up to a folder");
      window.fill("Folder", disk.resolve("millrace").toString());
      window.press("Add target");
      window.find(AriaRole.CHECKBOX, "I have saved the key elsewhere").check();
      key = window.page().locator("#copy").inputValue();
      window.checkBothWidths("backup-key");
      window.press("Start first backup");
      window.see("The last successful backup is");
      window.see("Never fully verified");
      window.checkBothWidths("backup");
      window.press("Restore files");
      window.see("00000001-");
      window.checkBothWidths("backup-snapshots");
      window.press("Close");
      Files.move(disk.resolve("millrace"), disk.resolve("unplugged"));
      window.press("Back up now");
      window.see("is plugged in and mounted");
      window.follow("Backup");
      window.see("Needs attention");
      window.checkBothWidths("backup-failed");
    }
    killNode();
    Cli.Result restored =
        cli.shell(
            "rm -r home && echo "
                + key
                + " | $MILLRACE backup restore "
                + disk
                + "/unplugged --recovery-key-stdin && $MILLRACE users enable admin");
    assertThat(restored.status()).as(restored.err()).isZero();
    restartNode();
    try (Window window = stranger()) {
      window.signIn(ADMINISTRATOR, PASSWORD);
      window.see("This store is paused");
      window.checkBothWidths("overview-paused");
      window.follow("Review the restore");
      window.seePage("Backup");
      window.checkBothWidths("backup-paused");
      window.press("Preview expiry");
      window.see("nothing is due to expire");
      window.press("Close");
      window.press("Confirm restore");
      window.see("Confirmed the restore. The store is no longer paused.");
    }
  }

  @Test
  void anAdministratorBrowsesADayAndPutsASelectionBack() throws Exception {
    try (Window window = firstRun()) {
      Cli.Result saved =
          cli.shell(
              """
              mkdir -p ward/scans && echo 72 > 'ward/<b>pulse.csv' && echo x > ward/scans/a && echo y > ward/notes.txt &&
              $MILLRACE mb lab && $MILLRACE put ward/ lab/ward/ && $MILLRACE backup init usb && $MILLRACE backup run &&
              $MILLRACE rm -r lab/ward/
              """);
      assertThat(saved.status()).as(saved.err()).isZero();
      window.follow("Backup");
      window.press("Restore files");
      window.page().locator("#dialog td a").click();
      assertThat(cli.call("find", "NOTES", "--backup", "usb").out())
          .isEqualTo("lab/ward/notes.txt\n");
      window.follow("lab");
      window.seePage("lab");
      window.fill("Search this backup", "ward");
      window.page().keyboard().press("Enter");
      window.see("Search complete");
      window.checkBothWidths("backup-find");
      window.follow("ward");
      window.select("<b>pulse.csv");
      window.select("scans");
      window.checkBothWidths("backup-files");
      window.press("Restore");
      window.see("Restore 2 items");
      window.checkBothWidths("backup-put-back");
      window.press("Restore");
      window.see("Restored 2 files");
      window.checkBothWidths("backup-files-restored");
      window.follow("lab/ward/");
      window.see("1 folder, 1 file");

      Cli.Result changed =
          cli.shell(
              "echo 99 | $MILLRACE put - 'lab/ward/<b>pulse.csv' && $MILLRACE mv --whole -r lab/ward/scans lab/home");
      assertThat(changed.status()).as(changed.err()).isZero();
      window.follow("Backup");
      window.press("Restore files");
      window.page().locator("#dialog td a").click();
      window.follow("lab");
      window.press("Restore this folder");
      window.press("Restore");
      window.see("Changed files that will be left as they are (1)");
      window.checkBothWidths("backup-plan");
      window.page().locator("[value=RENAME]").check();
      window.press("Restore");
      window.see("<b>pulse (from backup).csv");
      window.press("Restore");
      window.see("Restored 2 files");

      window.press("Restore files");
      window.page().locator("#dialog td a").click();
      window.follow("lab");
      window.press("Restore this folder");
      window.press("Choose another folder");
      window.fill("New folder", "recovered");
      window.checkBothWidths("backup-picker");
      window.press("Restore");
      window.see(") to lab/recovered/");
    }
  }
}
