package dev.millrace.system.console;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import com.microsoft.playwright.Locator;
import com.microsoft.playwright.Page;
import com.microsoft.playwright.Route;
import com.microsoft.playwright.options.AriaRole;
import com.microsoft.playwright.options.ColorScheme;
import java.awt.image.BufferedImage;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.SplittableRandom;
import javax.imageio.ImageIO;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/// What the scripts of the console do, on the pages of files and of the own account.
@Tag("full")
final class FilesInBrowserTest extends AbstractConsoleTest {
  private static final String MARKUP = "<img src=x onerror=f()> \"a+b\".txt";
  private static final int MIB = 1 << 20;

  @Test
  void aPersonWorksWithFiles() throws IOException {
    Window window = firstRun();
    window.follow("Files");
    window.see("Buckets");
    window.check("buckets");
    window.follow(ADMINISTRATOR);
    window.see("This folder is empty");
    window.check("empty-folder");
    Path table = dropAFolder(window);
    addAVersion(window, table);
    compareAndRestore(window);
    renameWhileTheSessionEnds(window);
    findAndUndo(window);
    useAPhoneInTheDark(window);
    makeAToken(window);
  }

  private Path dropAFolder(Window window) throws IOException {
    Path january = folder.resolve("January");
    Files.createDirectories(january.resolve("Night shifts"));
    for (int i = 100; i < 230; i++) {
      Files.writeString(january.resolve("Night shifts/note-" + i), "");
    }
    Files.writeString(january.resolve(MARKUP), "<script>f()</script>");
    var image = new BufferedImage(64, 32, BufferedImage.TYPE_INT_RGB);
    ImageIO.write(image, "png", january.resolve("scan.png").toFile());
    Path table = Files.writeString(january.resolve("vitals.csv"), "Time,HR\n1:31,55\n1:32,56\n");
    window.drop(january);
    window.see("Uploaded 133 files");
    window.press("Close");
    window.follow("January");
    window.follow("scan.png");
    Locator preview = window.find(AriaRole.IMG, "Preview");
    assertThat(preview.evaluate("img => img.decode().then(() => img.naturalWidth)")).isEqualTo(64);
    window.follow(MARKUP);
    window.see("<script>f()</script>");
    return table;
  }

  private static void addAVersion(Window window, Path table) throws IOException {
    Files.writeString(table, "Time,HR\n1:31,55\n1:32,65\n");
    window.page().setInputFiles("#choose-files", table);
    window.see("This name already exists");
    window.follow("vitals.csv");
    window.see("1:32");
    window.select("scan.png");
    window.see("1 selected");
    window.check("files");
    window.press("Add as new version");
    window.see("Uploaded 1 file");
    window.press("Close");
  }

  /// The list is refreshed while the answer to the link is on its way.
  private static void compareAndRestore(Window window) {
    List<Route> held = new ArrayList<>();
    window
        .page()
        .route(url -> url.contains("/compare"), held::add, new Page.RouteOptions().setTimes(1));
    window.page().getByText("Compare").click();
    Route comparison = window.next(held);
    window.page().evaluate("document.dispatchEvent(new Event('uploaded'))");
    window.page().locator("#details a.htmx-request").waitFor(Window.gone());
    comparison.resume();
    window.see("1 line added, 1 removed");
    assertThat(window.page().evaluate("location.pathname")).asString().endsWith("/compare");
    window.check("compare");
    window.page().goBack();
    window.page().locator("[hx-post*=restore]").click();
    window.see("Restored the version from Today");
    window.follow("Open");
    window.seePage("vitals.csv");
    window.check("view");
    assertThat(window.download(window.find(AriaRole.LINK, "Download")))
        .content(UTF_8)
        .endsWith("56\n");
    window.follow("January");
  }

  private static void renameWhileTheSessionEnds(Window window) {
    window.select("vitals.csv");
    window.press("Rename");
    window.fill("New name", "scan.png");
    window.press("Rename");
    window.see("it already exists");
    window.check("rename");
    window.fill("New name", "pulse.csv");
    window.page().context().clearCookies();
    window.press("Rename");
    window.see("Session expired");
    window.fill("Password", "a slip");
    window.press("Sign in");
    window.see("wrong name or password");
    window.check("session");
    window.fill("Password", PASSWORD);
    window.press("Sign in");
    window.press("Rename");
    window.find(AriaRole.LINK, "pulse.csv").waitFor();
  }

  private static void findAndUndo(Window window) {
    window.select("Night shifts");
    window.press("Delete");
    window.see("Deleted 130 files from January");
    window.find(AriaRole.LINK, "Night shifts").waitFor(Window.gone());
    window.check("undo");
    window.press("Undo");
    window.find(AriaRole.LINK, "Night shifts").waitFor();
    window.page().getByPlaceholder("Search files").fill("S/NOTE");
    window.page().keyboard().press("Enter");
    window.see("note-199");
    window.follow("Next page");
    window.see("note-229");
    window.follow("Back to folder");
  }

  private static void useAPhoneInTheDark(Window window) {
    Page page = window.page();
    page.setViewportSize(390, 800);
    page.emulateMedia(new Page.EmulateMediaOptions().setColorScheme(ColorScheme.DARK));
    window.select("pulse.csv");
    window.check("files-phone");
    assertThat(page.evaluate("document.documentElement.scrollWidth")).isEqualTo(390);
    page.setViewportSize(1360, 880);
  }

  private static void makeAToken(Window window) {
    window.page().getByText("My account").click();
    window.press("New token");
    window.fill("Name", "nightly backup");
    window.press("Create token");
    window.see("It won’t be shown again");
    window.follow("Close");
    window.find(AriaRole.BUTTON, "Revoke the token nightly backup").waitFor();
    window.check("account");
    window.open("/files/no-such-bucket");
    window.check("error");
    window.open("/account");
    window.press("Sign out");
    window.seePage("Sign in");
    window.check("sign-in");
  }

  @Test
  void tenThousandFilesAreAFewRowsAndAFullPageIsSmall() throws IOException {
    Path many = Files.createDirectory(folder.resolve("many"));
    for (int i = 0; i < 10_000; i++) {
      Files.createFile(many.resolve("recording-" + i));
    }
    Window window = firstRun();
    Page page = window.page();
    List<Route> held = new ArrayList<>();
    page.route("**/api/v1/uploads", held::add);
    window.open("/files/" + ADMINISTRATOR);
    window.drop(many);
    window.see("Uploading: 0 of 10,000");
    assertThat(page.locator("#tray li").count()).isEqualTo(4);
    window.check("uploading");
    for (int i = 0; i < 101; i++) {
      window.next(held).resume();
    }
    window.see("Uploading: 101 of 10,000");
    window.press("Pause");
    window.see("Paused at 101 of 10,000");
    window.press("Stop");

    // Interception switches the cache off, so this is a first view.
    window.open("/files/" + ADMINISTRATOR + "?folder=many/");
    window.see("Next page");
    Object bytes =
        page.evaluate("performance.getEntries().reduce((n, e) => n + (e.encodedBodySize ?? 0), 0)");
    assertThat((Integer) bytes).isBetween(50 << 10, 200 << 10);
  }

  /// The test holds a request back, so that each event happens in the middle of the upload.
  @Test
  void anUploadOutlastsAReloadAnotherPageAndARestart() throws IOException, InterruptedException {
    byte[] bytes = new byte[12 * MIB];
    new SplittableRandom(22).nextBytes(bytes);
    Path file = Files.write(folder.resolve("large.bin"), bytes);
    Window window = firstRun();
    Page page = window.page();
    List<Route> held = new ArrayList<>();
    window.holdUploads(held);
    window.open("/files/" + ADMINISTRATOR);
    page.setInputFiles("#choose-files", file);
    // After a failure the script sends one small request, which gets through.
    window.next(held).abort();
    window.next(held).resume();
    window.next(held);

    page.onDialog(dialog -> dialog.accept());
    page.reload();
    page.setInputFiles("#choose-files", file);
    Route continued = window.next(held);
    assertThat(continued.request().headers()).containsEntry("upload-offset", Integer.toString(MIB));
    page.getByText("My account").click();
    window.seePage("My account");
    restartNode();
    continued.abort();
    page.unrouteAll();

    window.see("Uploaded 1 file");
    window.open("/files/" + ADMINISTRATOR + "?file=large.bin");
    assertThat(window.download(window.find(AriaRole.LINK, "Download"))).hasBinaryContent(bytes);
  }
}
