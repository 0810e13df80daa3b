package dev.millrace.system.console;

import com.microsoft.playwright.Browser;
import com.microsoft.playwright.BrowserType;
import com.microsoft.playwright.Playwright;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;

/// The machine's Chromium, without a window and without connections of its own. Not thread-safe.
final class Chromium implements AutoCloseable {
  private static final List<String> NAMES =
      List.of("chromium", "chromium-browser", "google-chrome");
  private static final List<String> FLAGS =
      List.of(
          "--disable-gpu",
          "--disable-quic",
          "--no-first-run",
          "--disable-background-networking",
          "--disable-component-update",
          "--disable-sync",
          "--host-resolver-rules=MAP * ~NOTFOUND, EXCLUDE 127.0.0.1, EXCLUDE localhost");

  private final Playwright playwright;
  private final Browser browser;

  Chromium() {
    var options = new BrowserType.LaunchOptions().setExecutablePath(executable()).setArgs(FLAGS);
    playwright =
        Playwright.create(
            new Playwright.CreateOptions().setEnv(Map.of("PLAYWRIGHT_SKIP_BROWSER_DOWNLOAD", "1")));
    try {
      browser = playwright.chromium().launch(options);
    } catch (RuntimeException e) {
      playwright.close();
      throw e;
    }
  }

  /// A window with cookies of its own.
  Window open(String address) {
    return new Window(
        browser.newContext(
            new Browser.NewContextOptions()
                .setBaseURL(address)
                .setIgnoreHTTPSErrors(true) // Test nodes have self-signed certificates.
                .setViewportSize(1360, 880)
                .setTimezoneId("Europe/Berlin")));
  }

  private static Path executable() {
    return Stream.of(System.getenv().getOrDefault("PATH", "").split(":", -1))
        .flatMap(folder -> NAMES.stream().map(name -> Path.of(folder, name)))
        .filter(Files::isExecutable)
        .findFirst()
        .orElseThrow(() -> new IllegalStateException("chromium: not on the PATH: install it"));
  }

  @Override
  public void close() {
    playwright.close();
  }
}
