package dev.millrace.system.console;

import static org.assertj.core.api.Assertions.assertThat;

import com.microsoft.playwright.Locator;
import com.microsoft.playwright.options.AriaRole;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.SplittableRandom;
import java.util.zip.ZipFile;

/// The steps by which a new user's recordings reach a stranger. Each page is checked.
final class Story {
  static final String USER = "ward-3";
  static final String PASSWORD = "another long password";

  private final Path recordings;

  /// Writes a folder with a small file, and with one that needs more than one request.
  Story(Path work) throws IOException {
    recordings = Files.createDirectories(work.resolve("Recordings"));
    byte[] large = new byte[9 << 20];
    new SplittableRandom(22).nextBytes(large);
    Files.write(recordings.resolve("holter.edf"), large);
    Files.writeString(recordings.resolve("notes.txt"), "calm\n");
  }

  Path recordings() {
    return recordings;
  }

  void makeTheUser(Window administrator) {
    administrator.follow("People");
    administrator.press("New account");
    administrator.fill("Username", USER);
    administrator.fill("Password", PASSWORD);
    administrator.fill("Confirm password", PASSWORD);
    administrator.check("new-account");
    administrator.press("Create account");
    administrator.seePage(USER);
  }

  void openFiles(Window user) {
    user.follow("Files");
    user.seePage(USER);
  }

  void compress(Window user) {
    user.select("Recordings");
    user.check("dropped");
    user.press("Run");
    user.seePage("New job");
    user.check("new-job");
    user.press("Start job");
    user.see("Download result");
    user.see("Recordings.zip");
    user.check("job");
    assertCompressed(user.download(user.find(AriaRole.LINK, "Download result")));
  }

  /// Shares the result that is on the screen, and returns the link.
  String share(Window user) {
    user.press("Share");
    user.find(AriaRole.BUTTON, "Create link").waitFor();
    user.check("share");
    user.press("Create link");
    String link = user.page().locator("dialog .copy input").inputValue();
    user.check("shared");
    user.press("Close");
    user.follow("Shared links");
    user.find(AriaRole.BUTTON, "Revoke the link to Recordings.zip").waitFor();
    return link;
  }

  void download(Window stranger, String link) {
    stranger.open(link);
    stranger.check("link");
    Locator button = stranger.page().getByText("Download (");
    assertCompressed(stranger.download(button));
  }

  /// Makes an upload link with a password, for one file, and returns it.
  String askForFiles(Window user) {
    openFiles(user);
    user.press("New folder");
    user.fill("Name", "Inbox");
    user.press("Create folder");
    user.seePage("Inbox");
    openFiles(user);
    user.select("Inbox");
    user.press("Share");
    user.press("Request files");
    user.fill("File limit", "1");
    user.fill("Password (optional)", PASSWORD);
    user.checkBothWidths("ask-for-files");
    user.press("Create upload link");
    String link = user.page().locator("dialog .copy input").inputValue();
    user.press("Close");
    return link;
  }

  void sendFiles(Window stranger, String link) {
    stranger.open(link);
    stranger.fill("Password", PASSWORD);
    stranger.press("Open");
    stranger.see("has requested files from you");
    stranger.page().waitForLoadState();
    stranger.drop(recordings.resolve("holter.edf"), recordings.resolve("notes.txt"));
    stranger.see("exceeds the link’s upload limit");
    stranger.checkBothWidths("upload-link");
  }

  /// Shares the folder that [#askForFiles] has left selected, and a colleague gets the stranger's
  /// file.
  void shareInbox(Window user, Window colleague, String name) {
    user.press("Share");
    user.press("Colleague");
    user.fill("Name, username or email", name);
    user.checkBothWidths("colleague");
    user.press("Share");
    user.see("Shared with " + name);
    user.follow("Shared links");
    user.see("1 of 1 file");
    user.checkBothWidths("links");
    colleague.open("/files");
    colleague.checkBothWidths("received");
    colleague.follow("Inbox");
    colleague.follow("holter.edf");
    assertThat(colleague.download(colleague.find(AriaRole.LINK, "Download")))
        .hasSameBinaryContentAs(recordings.resolve("holter.edf"));
  }

  void delete(Window user) {
    openFiles(user);
    user.select("Recordings");
    user.press("Delete");
    user.see("Deleted 2 files from " + USER);
    user.see("This folder is empty");
    user.check("deleted");
  }

  private void assertCompressed(Path download) {
    try (var zip = new ZipFile(download.toFile())) {
      assertThat(zip.size()).isEqualTo(2);
      for (String name : List.of("holter.edf", "notes.txt")) {
        assertThat(zip.getInputStream(zip.getEntry("Recordings/" + name)).readAllBytes())
            .isEqualTo(Files.readAllBytes(recordings.resolve(name)));
      }
    } catch (IOException e) {
      throw new AssertionError(e);
    }
  }
}
