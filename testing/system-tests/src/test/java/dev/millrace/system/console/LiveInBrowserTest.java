package dev.millrace.system.console;

import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;

import com.microsoft.playwright.BrowserContext;
import com.microsoft.playwright.Locator;
import com.microsoft.playwright.Page;
import com.microsoft.playwright.options.AriaRole;
import java.io.IOException;
import java.nio.file.Files;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/// Ten tabs watch a job over one event stream.
@Tag("full")
final class LiveInBrowserTest extends AbstractConsoleTest {
  /// Takes away what only some browsers or only HTTPS have, and notes a tab's streams.
  private static final String PROBE =
      """
      delete Navigator.prototype.locks;
      delete window.SharedWorker;
      window.streams = [];
      window.EventSource = class extends EventSource {
        constructor(url) { super(url); streams.push(this); }
      };
      """;

  private static final String HIDE =
      """
      hidden => {
        Object.defineProperty(document, "hidden", { value: hidden, configurable: true });
        document.dispatchEvent(new Event("visibilitychange"));
      }
      """;

  private static final String MORPH =
      """
      async () => {
        const { morph } = await import("/assets/morph.js");
        const parse = html => new DOMParser().parseFromString(html, "text/html").body.firstChild;
        const box = parse("<div><p id=a>1</p><details id=b open><summary>1</summary></details></div>");
        document.querySelector("main").append(box);
        box.querySelector("summary").focus();
        morph(box, parse("<div><details id=b><summary>2</summary></details><p id=c>3</p><p id=a>4</p></div>"));
        const found = [box.textContent, box.firstChild.open, document.activeElement.tagName].join();
        box.remove();
        return found;
      }
      """;

  @Test
  void tenTabsWatchAJobOverOneStream() throws IOException, InterruptedException {
    try (Window window = firstRun()) {
      BrowserContext browser = window.page().context();
      browser.addInitScript(PROBE);
      window.open("/");
      seeLive(window.page());
      window.see("on one machine");
      window.check("overview");
      assertThat(window.page().evaluate(MORPH)).isEqualTo("234,true,SUMMARY");

      List<Page> tabs = new ArrayList<>();
      for (int i = 0; i < 9; i++) {
        tabs.add(browser.newPage());
        tabs.getLast().navigate("/jobs");
      }
      tabs.forEach(LiveInBrowserTest::seeLive);
      awaitStreams(browser, 1);

      // The tab that had the stream leaves the live pages, so another one takes over.
      startAnEndlessJob(window);
      tabs.forEach(tab -> tab.getByText("1 active job").waitFor());
      window.see("1 running");
      window.see("Running tasks");
      window.check("running-job");

      awaitMoreOutput(window.page(), window.page().locator(".log"));
      window.checkBothWidths("live-log");
      followsTheLogUntilTheReaderScrollsBack(window.page());
      awaitStreams(browser, 1);

      tabs.forEach(tab -> tab.evaluate(HIDE, true));
      window.page().evaluate(HIDE, true);
      awaitStreams(browser, 0);
      Page watcher = tabs.getFirst();
      watcher.evaluate(HIDE, false);
      window.page().evaluate(HIDE, false);
      watcher.locator(".jobs a").focus();
      window.press("Cancel job");
      window.press("Stop job");
      window.see("No result was stored");
      window.check("cancelled-job");
      watcher.locator(".jobs").getByText("Cancelled").waitFor();
      assertThat(watcher.locator(".jobs a:focus").count()).isOne();
      assertThat(tabs.getLast().content()).as("a hidden tab").contains("1 active job");
      tabs.forEach(Page::close);

      window.follow("Attempts");
      window.see("Outcome");
      window.check("attempts");
      window.follow("Jobs");
      window.see("No active jobs");
      seeLive(window.page());
      window.check("jobs");
      killNode();
      window.see("Disconnected. Last updated at");
      restartNode();
      seeLive(window.page());

      window.page().evaluate("() => fetch('/sign-out', { method: 'POST' }).then(() => {})");
      window.see("Your session has expired. Reload");
    }
  }

  private void startAnEndlessJob(Window window) throws IOException {
    window.open("/files/" + ADMINISTRATOR);
    window.drop(Files.writeString(folder.resolve("notes.txt"), "one\n"));
    window.select("notes.txt");
    window.press("Run");
    window.seePage("New job");
    window.check("job-form");
    window.find(AriaRole.COMBOBOX, "Program").selectOption("sort");
    window.page().locator("details:has([name=option-reverse]) summary").click();
    window.page().locator("[name=option-reverse]").waitFor();
    window.check("job-options");
    window.find(AriaRole.COMBOBOX, "Program").selectOption("Shell command");
    window.fill("Command", "seq 200 >&2\nwhile sleep 1; do echo tick $SECONDS >&2; done");
    window.checkBothWidths("job-command");
    window.page().getByText("Limits and priority").click();
    window.fill("Memory", "lots");
    window.page().getByText("Limits and priority").click();
    window.press("Start job");
    window.page().locator("[name=memory][aria-invalid=true]:focus + .problem").waitFor();
    window.checkBothWidths("job-field-error");
    window.fill("Memory", "");
    window.press("Start job");
  }

  private static void followsTheLogUntilTheReaderScrollsBack(Page page) {
    Locator log = page.locator(".log");
    log.evaluate("it => it.scrollTop = it.scrollHeight");
    awaitMoreOutput(page, log);
    assertThat(log.evaluate("it => it.scrollHeight - it.clientHeight - it.scrollTop < 2"))
        .isEqualTo(true);
    log.evaluate("it => it.scrollTop = 40");
    awaitMoreOutput(page, log);
    assertThat(log.evaluate("it => it.scrollTop")).isEqualTo(40);
  }

  private static void awaitMoreOutput(Page page, Locator log) {
    String before = log.innerText();
    page.waitForCondition(() -> !log.innerText().equals(before));
  }

  private static void seeLive(Page tab) {
    tab.getByText("Live", new Page.GetByTextOptions().setExact(true)).waitFor();
  }

  private static void awaitStreams(BrowserContext browser, int expected) {
    String count = "streams.filter(it => it.readyState !== EventSource.CLOSED).length";
    browser.waitForCondition(() ->
        browser.pages().stream()
                .mapToInt(tab -> (Integer) requireNonNull(tab.evaluate(count)))
                .sum()
            == expected);
  }
}
