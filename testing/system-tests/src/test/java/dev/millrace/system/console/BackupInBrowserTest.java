package dev.millrace.system.console;

import com.microsoft.playwright.options.AriaRole;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// An administrator sets up the first backup.
@Tag("full")
final class BackupInBrowserTest extends AbstractConsoleTest {

  @Test
  void anAdministratorSetsUpABackupAndSeesItFail(@TempDir Path disk) throws IOException {
    try (Window window = firstRun()) {
      window.follow("Backup");
      window.seePage("Backup");
      window.see("There is no backup.");
      window.check("backup-none");
      window.press("Back up to an S3 server");
      window.see("Secret key");
      window.check("backup-s3");
      window.press("Cancel");
      window.press("Back up to a folder");
      window.fill("Folder", disk.resolve("millrace").toString());
      window.press("Add the target");
      window.find(AriaRole.CHECKBOX, "I have saved the key away from this machine").check();
      window.check("backup-key");
      window.press("Make the first backup");
      window.see("The last good backup is");
      window.check("backup");
      window.press("Snapshots");
      window.see("00000001-");
      window.check("backup-snapshots");
      window.press("Close");
      Files.move(disk.resolve("millrace"), disk.resolve("unplugged"));
      window.press("Back up now");
      window.see("is plugged in and mounted");
      window.follow("Backup");
      window.see("Needs attention");
      window.check("backup-failed");
    }
  }
}
