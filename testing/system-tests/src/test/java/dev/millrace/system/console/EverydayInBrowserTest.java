package dev.millrace.system.console;

import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;

import com.microsoft.playwright.Locator;
import com.microsoft.playwright.Page;
import com.microsoft.playwright.options.AriaRole;
import com.microsoft.playwright.options.KeyboardModifier;
import com.microsoft.playwright.options.MouseButton;
import java.awt.image.BufferedImage;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;
import javax.imageio.IIOImage;
import javax.imageio.ImageIO;
import javax.imageio.ImageWriter;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/// A day with a lab's files: find, look, select, share and receive.
@Tag("full")
final class EverydayInBrowserTest extends AbstractConsoleTest {
  @Test
  void aPersonFindsLooksSelectsAndShares() throws Exception {
    try (Window window = firstRun();
        Window visitor = stranger()) {
      cli.call("put", lab().toString(), "admin/");
      find(window);
      look(window);
      keepThePlace(window);
      selectAndMove(window);
      actOnWhatIsShown(window);
      shareAndReceive(window, visitor);
      upload(window);
    }
  }

  private Path lab() throws IOException {
    Path lab = folder.resolve("lab");
    Path cells = Files.createDirectories(lab.resolve("Cells"));
    Path runs = Files.createDirectories(lab.resolve("Runs"));
    for (int i = 1; i <= 150; i++) {
      Files.writeString(runs.resolve("run" + i + ".txt"), "text of " + i);
    }
    for (String format : List.of("bmp", "jpg", "png", "tif")) {
      var image =
          new BufferedImage(
              600,
              400,
              format.equals("tif") ? BufferedImage.TYPE_USHORT_GRAY : BufferedImage.TYPE_INT_RGB);
      for (int i = 0; i < 600 * 400; i++) {
        image
            .getRaster()
            .setSample(
                i % 600, i / 600, 0, 128 + 120 * Math.sin(i % 600 / 20.0) * Math.sin(i / 12_000.0));
      }
      if (format.equals("tif")) {
        writeStack(
            cells.resolve("cell.tif"),
            image,
            image.getSubimage(0, 0, 500, 400),
            image.getSubimage(0, 0, 400, 400));
      } else {
        ImageIO.write(image, format, cells.resolve("cell." + format).toFile());
      }
    }
    Files.writeString(cells.resolve("damaged.tif"), "no image");
    SampleFiles.workbook(cells.resolve("doses.xlsx"), "A2");
    Files.writeString(lab.resolve("Western_blot protocol.txt"), "Block the membrane");
    Files.writeString(cells.resolve("western blot.txt"), "Bands are faint");
    return lab;
  }

  private static void writeStack(Path file, BufferedImage... pages) throws IOException {
    ImageWriter writer = ImageIO.getImageWritersByFormatName("tiff").next();
    try (var out = ImageIO.createImageOutputStream(file.toFile())) {
      writer.setOutput(out);
      writer.prepareWriteSequence(null);
      for (BufferedImage page : pages) {
        writer.writeToSequence(new IIOImage(page, null, null), null);
      }
      writer.endWriteSequence();
    }
  }

  private static void awaitWidth(Page page, int pixels) {
    page.waitForCondition(() ->
        requireNonNull(page.locator("#viewer img").evaluate("it => it.naturalWidth"))
            .equals(pixels));
  }

  private void find(Window window) throws Exception {
    assertThat(cli.call("find", "blot", "western", "--in", "admin/lab/Cells").out())
        .isEqualTo("admin/lab/Cells/western blot.txt\n");
    assertThat(cli.call("find", "*.bmp", "--json").out())
        .contains("lab/Cells/cell.bmp", "\"image\"");
    window.open("/files");
    window.page().keyboard().type("/blot western\n");
    window.see("2 matches. Searched all current files");
    window.checkBothWidths("find");
    window.follow("western blot.txt");
    window.follow("Open");
    window.seePage("western blot.txt");
    keys(window, "ArrowRight");
    window.see("Block the membrane");
    keys(window, "Escape");
    awaitFocus(window, "Western_blot");
    keys(window, "Delete");
    window.see("1 match.");
    window.press("Undo");
    window.see("2 matches.");
    window.fill("Modified until", "2020-01-01");
    window.see("The filters have changed");
    assertThat(window.page().locator("[data-select-all]").isVisible()).isFalse();
    window.check("filters-changed");
    window.press("Apply");
    window.see("No matches.");
  }

  private static void look(Window window) {
    Page page = window.page();
    window.open("/files/admin?folder=lab/Cells/");
    window.press("Grid");
    page.waitForCondition(() ->
        requireNonNull(
                page.locator(".thumbnail")
                    .evaluateAll("all => all.map(it => it.naturalWidth).join()"))
            .equals("256,256,256,256"));
    window.select("cell.jpg");
    window.checkBothWidths("grid");
    window.follow("cell.png");
    page.locator("#details:focus").waitFor();
    keys(window, "ArrowRight");
    page.locator("#details:focus img[src*=picture]").waitFor();
    window.check("grid-details");
    keys(window, "Enter");
    awaitWidth(page, 600);
    page.fill("#picture-page", "3");
    keys(window, "Enter");
    awaitWidth(page, 400);
    window.press("Previous page");
    awaitWidth(page, 500);
    window.checkBothWidths("tiff");
    keys(window, "ArrowRight");
    window.see("its format can’t be previewed");
    window.follow("Next");
    window.follow("Doses");
    window.see("Milligrams");
    window.check("sheet");
    keys(window, "Escape");
    window.press("List");
  }

  private static void keepThePlace(Window window) {
    Page page = window.page();
    window.open("/files/admin?folder=lab/Runs/&skip=100");
    window.follow("run130.txt");
    page.locator("#details:focus").waitFor();
    keys(window, "Escape", "ArrowDown");
    Object scroll = page.evaluate("() => scrollY");
    keys(window, "F2");
    window.see("New name");
    page.keyboard().type("run131b");
    keys(window, "Enter");
    awaitFocus(window, "run131b.txt");
    keys(window, "Delete");
    awaitFocus(window, "run132.txt");
    assertThat(page.evaluate("() => scrollY")).isEqualTo(scroll).isNotEqualTo(0);
    window
        .find(AriaRole.LINK, "run133.txt")
        .click(new Locator.ClickOptions().setButton(MouseButton.RIGHT));
    window.see("Run a program");
    window.check("right-click");
    assertThat(window.download(window.find(AriaRole.LINK, "Download"))).hasContent("text of 133");
  }

  private static void selectAndMove(Window window) {
    window.open("/files/admin?folder=lab/Runs/&skip=100");
    window.select("run102.txt");
    window
        .find(AriaRole.LINK, "run105.txt")
        .click(new Locator.ClickOptions().setModifiers(List.of(KeyboardModifier.SHIFT)));
    window.see("4 selected");
    window.select("all on this page");
    window.checkBothWidths("select-all");
    window.press("Select all in this folder");
    window.see("149 selected");
    window.find(AriaRole.CHECKBOX, "Select run101.txt").uncheck();
    window.press("Move");
    window.see("Move 148 items");
    window.fill("New folder", "Done");
    keys(window, "Enter");
    window.see("admin/lab/Runs/Done/");
    window.checkBothWidths("move-new-folder");
    window.press("Move here");
    window.see("Moved 148 files to Done");
    window.find(AriaRole.LINK, "Done").waitFor();
    keys(window, "Escape");
    window.find(AriaRole.LINK, "run101.txt").dragTo(window.find(AriaRole.LINK, "Done"));
    window.see("Moved 1 file to Done");
  }

  private static void actOnWhatIsShown(Window window) {
    Page page = window.page();
    window.open("/files/admin?folder=lab/Runs/Done/");
    window.select("run2.txt");
    window.follow("run70.txt");
    page.locator("#details:focus").waitFor();
    keys(window, "Delete");
    window.see("You have selected “run2.txt”");
    awaitFocus(window, "run2.txt");
    window.check("delete-off-screen");
    window.follow("run71.txt");
    window.see("text of 71");
    page.locator("#details:focus").waitFor();
    page.locator(".selection [data-key=Delete]").dispatchEvent("click");
    awaitFocus(window, "run2.txt");
    keys(window, "Delete");
    window.see("Undo");

    window.open("/files/admin?folder=lab/Runs/Done/");
    Stream.of("run3.txt", "run4.txt", "run5.txt").forEach(window::select);
    window
        .find(AriaRole.LINK, "run4.txt")
        .click(new Locator.ClickOptions().setButton(MouseButton.RIGHT));
    page.locator("#row-form").getByText("3 selected").waitFor();
    window.check("right-click-selection");
    page.locator("#row-form").getByText("Delete").click();
    window.see("Deleted 3 files");

    window.open("/find?find=run&in=admin/lab/Runs/Done/");
    window.follow("Search the trash");
    window.see("4 matches. Searched all deleted files");
    window.checkBothWidths("find-deleted");
    window.follow("run2.txt");
    window.see("Versions");
  }

  private void shareAndReceive(Window window, Window visitor) throws IOException {
    window.open("/find?find=blot");
    window.select("all on this page");
    window.press("Share");
    window.press("Create link");
    visitor.open(window.page().locator("dialog .copy input").inputValue());
    visitor.checkBothWidths("several-files");
    assertThat(visitor.download(visitor.find(AriaRole.LINK, "western blot.txt")))
        .hasContent("Bands are faint");
    window.open("/links");
    window.page().getByText("Show files").click();
    window.see("This link has 2 items");
    window.checkBothWidths("link-files");
    window.press("Remove admin/lab/Cells/western blot.txt from the link");
    window.see("This link has 1 item");
    visitor.page().reload();
    assertThat(visitor.page().innerText("body"))
        .contains("protocol")
        .doesNotContain("western blot.txt");

    window.open("/files/admin");
    window.select("lab");
    window.press("Share");
    window.press("Request files");
    window.press("Create upload link");
    visitor.open(window.page().locator("dialog .copy input").inputValue());
    visitor.fill("Your name (optional)", "The imaging unit");
    Files.writeString(
        Files.createDirectories(folder.resolve("Scans/May")).resolve("scan.txt"), "scan");
    visitor.drop(folder.resolve("Scans"));
    visitor.see("Uploaded");
    visitor.checkBothWidths("send-folder");
    window.open("/files/admin?folder=lab/Scans/May/");
    window.follow("scan.txt");
    window.see("The imaging unit");
  }

  private void upload(Window window) throws Exception {
    window.drop(folder.resolve("Scans/May/scan.txt"));
    window.see("Keep both");
    window.checkBothWidths("keep-both");
    window.press("Keep both");
    window.see("scan (2).txt");
    cli.call("quota", "admin", "--size", "1KiB");
    window.drop(folder.resolve("lab/Cells/doses.xlsx"));
    window.see("Permanently delete some files");
    assertThat(window.page().innerText("#tray")).doesNotContain("millrace");
    window.checkBothWidths("quota");
    window.follow("Free up space");
    window.see("What takes up space in admin/");
  }

  private static void keys(Window window, String... keys) {
    Stream.of(keys).forEach(window.page().keyboard()::press);
  }

  private static void awaitFocus(Window window, String name) {
    window.page().locator("a.file:focus").getByText(name).waitFor();
  }
}
