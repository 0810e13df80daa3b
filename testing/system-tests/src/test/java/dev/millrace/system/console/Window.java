package dev.millrace.system.console;

import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;

import com.deque.html.axecore.playwright.AxeBuilder;
import com.google.gson.JsonArray;
import com.google.gson.JsonObject;
import com.microsoft.playwright.BrowserContext;
import com.microsoft.playwright.CDPSession;
import com.microsoft.playwright.Locator;
import com.microsoft.playwright.Page;
import com.microsoft.playwright.Route;
import com.microsoft.playwright.TimeoutError;
import com.microsoft.playwright.options.AriaRole;
import com.microsoft.playwright.options.Media;
import com.microsoft.playwright.options.ReducedMotion;
import com.microsoft.playwright.options.WaitForSelectorState;
import java.net.URI;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;

/// One person at a browser. The person finds things by their roles and labels.
///
/// With `-Dmillrace.screenshots=FOLDER`, [#check] saves a picture of each page.
final class Window implements AutoCloseable {
  /// Every action waits for its element. This is only the limit for a machine under load.
  private static final double TIMEOUT_MILLIS = 120_000;

  private final BrowserContext context;
  private final Page page;
  private final List<String> complaints = new ArrayList<>();

  Window(BrowserContext context) {
    this.context = context;
    context.setDefaultTimeout(TIMEOUT_MILLIS);
    page = context.newPage();
    page.emulateMedia(new Page.EmulateMediaOptions().setReducedMotion(ReducedMotion.REDUCE));
    page.onPageError(complaints::add);
    page.onConsoleMessage(message -> {
      if (message.text().contains("Content Security Policy")) {
        complaints.add(message.text());
      }
    });
  }

  Page page() {
    return page;
  }

  void open(String url) {
    page.navigate(url);
  }

  /// Looks only into the open dialog, if there is one.
  Locator find(AriaRole role, String name) {
    return scope().getByRole(role, new Locator.GetByRoleOptions().setName(name).setExact(true));
  }

  void press(String button) {
    awaitPage();
    find(AriaRole.BUTTON, button).first().click();
  }

  void follow(String link) {
    awaitPage();
    find(AriaRole.LINK, link).first().click();
  }

  void fill(String label, String text) {
    awaitPage();
    scope()
        .getByLabel(label, new Locator.GetByLabelOptions().setExact(true))
        .filter(visible())
        .fill(text);
  }

  /// Checks the box of a file or a folder.
  void select(String name) {
    awaitPage();
    find(AriaRole.CHECKBOX, "Select " + name).check();
  }

  /// Holds back the requests that send the parts of large uploads, and adds them to `held`.
  void holdUploads(List<Route> held) {
    page.route(
        "**/api/v1/uploads/*",
        route -> {
          if (route.request().method().equals("PATCH")) {
            held.add(route);
          } else {
            route.resume();
          }
        });
  }

  /// Waits for a request that [#holdUploads] holds back.
  Route next(List<Route> held) {
    page.waitForCondition(() -> !held.isEmpty());
    return held.removeFirst();
  }

  static Locator.WaitForOptions gone() {
    return new Locator.WaitForOptions().setState(WaitForSelectorState.HIDDEN);
  }

  /// Waits until the text is on the screen.
  void see(String text) {
    try {
      page.getByText(text).filter(visible()).first().waitFor();
    } catch (TimeoutError e) {
      throw new AssertionError(
          "'" + text + "' is not in:\n" + page.innerText("body") + complaints, e);
    }
  }

  /// Waits for the page with this title.
  void seePage(String title) {
    page.getByRole(AriaRole.HEADING, new Page.GetByRoleOptions().setLevel(1).setName(title))
        .waitFor();
  }

  /// Opens the link that `up` has printed, and makes the administrator.
  void firstRun(URI link, String name, String password) {
    open(link.toString());
    check("first-run");
    fill("Username", name);
    fill("Password", password);
    fill("Confirm password", password);
    press("Create account");
    see("My account");
  }

  void signIn(String name, String password) {
    open("/sign-in");
    fill("Username", name);
    fill("Password", password);
    press("Sign in");
    see("My account");
  }

  /// Drags files and folders from the disk onto the page.
  void drop(Path... paths) {
    awaitPage();
    JsonArray files = new JsonArray();
    Stream.of(paths).forEach(path -> files.add(path.toString()));
    JsonObject data = new JsonObject();
    data.add("items", new JsonArray());
    data.add("files", files);
    data.addProperty("dragOperationsMask", 1);
    CDPSession session = context.newCDPSession(page);
    for (String type : List.of("dragEnter", "dragOver", "drop")) {
      JsonObject event = new JsonObject();
      event.addProperty("type", type);
      event.addProperty("x", requireNonNull(page.viewportSize()).width / 2);
      event.addProperty("y", requireNonNull(page.viewportSize()).height / 2);
      event.add("data", data);
      session.send("Input.dispatchDragEvent", event);
    }
    session.detach();
  }

  /// Follows a link to a download, and returns the file.
  Path download(Locator link) {
    return page.waitForDownload(link::click).path();
  }

  /// Fails when axe-core finds anything on the page, a script has thrown, or the content security
  /// policy has blocked something.
  void check(String name) {
    String screenshots = System.getProperty("millrace.screenshots");
    if (screenshots != null) {
      page.screenshot(new Page.ScreenshotOptions().setPath(Path.of(screenshots, name + ".png")));
      page.screenshot(
          new Page.ScreenshotOptions()
              .setFullPage(true)
              .setPath(Path.of(screenshots, "whole", name + ".png")));
    }
    assertThat(complaints).as("scripts and policy at " + name).isEmpty();
    List<String> violations =
        new AxeBuilder(page)
            .setLegacyMode(true).analyze().getViolations().stream()
                .flatMap(rule ->
                    rule.getNodes().stream()
                        .map(node ->
                            rule.getId() + ": " + node.getHtml() + node.getFailureSummary()))
                .toList();
    assertThat(violations).as("axe-core at " + name).isEmpty();
  }

  /// As [#check], and again on a phone, where no button or link may lie beside the screen.
  void checkBothWidths(String name) {
    check(name);
    var wide = requireNonNull(page.viewportSize());
    page.setViewportSize(390, 844);
    check(name + "-phone");
    Object beside =
        scope()
            .locator("a, button, input, select")
            .filter(visible())
            .evaluateAll(
                "all => all.filter(it => it.getBoundingClientRect().right > 391).map(it => it.outerHTML)");
    assertThat((List<?>) beside).as("beside the screen at " + name).isEmpty();
    page.setViewportSize(wide.width, wide.height);
  }

  /// Lays the page out for A4, and returns the head that each sheet has. With pictures, it also
  /// saves a PDF.
  String print(String name) {
    page.emulateMedia(new Page.EmulateMediaOptions().setMedia(Media.PRINT));
    var wide = requireNonNull(page.viewportSize());
    page.setViewportSize(718, 1032);
    assertThat(page.evaluate("() => document.documentElement.scrollWidth <= innerWidth"))
        .as("fits the sheet")
        .isEqualTo(true);
    assertThat(
            page.locator("td:visible")
                .evaluateAll(
                    "all => all.every(it => getComputedStyle(it).display === 'table-cell')"))
        .as("tables are tables")
        .isEqualTo(true);
    String head = page.locator(".print-head").filter(visible()).innerText();
    page.setViewportSize(wide.width, wide.height);
    page.emulateMedia(new Page.EmulateMediaOptions().setMedia(null));
    String screenshots = System.getProperty("millrace.screenshots");
    if (screenshots != null) {
      page.pdf(new Page.PdfOptions().setFormat("A4").setPath(Path.of(screenshots, name + ".pdf")));
    }
    return head;
  }

  /// Waits until the scripts are loaded and no new page is on its way. The text that a test has
  /// seen may be on the page that is about to be replaced.
  private void awaitPage() {
    page.locator(":is(a, body, #app).htmx-request").first().waitFor(gone());
    page.waitForLoadState();
  }

  private Locator scope() {
    return page.locator("dialog[open], body:not(:has(dialog[open]))").last();
  }

  private static Locator.FilterOptions visible() {
    return new Locator.FilterOptions().setVisible(true);
  }

  @Override
  public void close() {
    context.close();
    assertThat(complaints).as("scripts and policy").isEmpty();
  }
}
