package dev.millrace.system.console;

import static java.nio.charset.StandardCharsets.UTF_8;
import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;

import com.microsoft.playwright.Frame;
import com.microsoft.playwright.Page;
import com.microsoft.playwright.options.WaitUntilState;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.ByteBuffer;
import java.nio.channels.DatagramChannel;
import java.nio.channels.ServerSocketChannel;
import java.nio.channels.SocketChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/// Stored HTML files run their scripts, and reach nothing. The hostile page aims only at this
/// test's node and its two loopback sockets.
@Tag("full")
final class StoredPagesInBrowserTest extends AbstractConsoleTest {
  private static final List<String> EXITS =
      List.of("location", "refresh", "link", "download", "file", "form", "top", "popup", "data");

  @Test
  void aReportWorksAndAHostilePageReachesNothing() throws Exception {
    var loopback = new InetSocketAddress(InetAddress.getLoopbackAddress(), 0);
    try (var tcp = ServerSocketChannel.open().bind(loopback);
        var udp = DatagramChannel.open().bind(loopback)) {
      tcp.configureBlocking(false);
      udp.configureBlocking(false);
      Path pages = Files.createDirectory(folder.resolve("pages"));
      Files.writeString(pages.resolve("report.html"), resource("report.html"));
      cli.run("mb", "lab");
      cli.run("put", "pages/report.html", "lab/pages/report.html");
      // Any request for this link would use it up.
      String canary = cli.run("share", "lab/pages/report.html", "--limit", "1").out().strip();
      String outside = "http://127.0.0.1:" + tcp.socket().getLocalPort() + "/";
      Files.writeString(
          pages.resolve("hostile.html"),
          resource("hostile.html")
              .replace("TCP_PORT", Integer.toString(tcp.socket().getLocalPort()))
              .replace("UDP_PORT", Integer.toString(udp.socket().getLocalPort()))
              .replace("OWN_URL", canary + "?download=1"));
      cli.run("put", "pages/hostile.html", "lab/pages/hostile.html");
      String link = cli.run("share", "lab/pages/").out().strip();

      // This window isn't closed by itself, because that would report the blocked requests.
      Window window = firstRun();
      Page page = window.page();
      readsAReport(window, link);

      List<Object> escapes = new ArrayList<>();
      page.onDownload(escapes::add);
      page.onPopup(escapes::add);
      for (String url :
          List.of("/files/lab/page?file=pages/hostile.html", link + "/page?path=hostile.html")) {
        assertThat((String) attacked(page, url).evaluate("loot()"))
            .startsWith("null  denied denied about:srcdoc about:srcdoc ")
            .doesNotContain("/s/", "/files/");
        assertThat(page.evaluate("origin")).as("the banner's origin").isEqualTo("null");
      }
      for (String exit : EXITS) {
        for (String target : List.of(outside, canary + "?download=1")) {
          Frame frame = attacked(page, link + "/page?path=hostile.html");
          frame.evaluate(
              "([exit, url]) => void (leave.onclick = () => exits[exit](url))",
              List.of(exit, target));
          frame.click("#leave");
          page.waitForTimeout(300);
          assertThat(page.url()).as(exit).endsWith("/page?path=hostile.html");
          assertThat(connected(tcp)).as("a connection after " + exit).isFalse();
        }
      }
      assertThat(escapes).isEmpty();
      // Only this version and later ones let a server block WebRTC.
      if (Integer.parseInt(requireNonNull(page.context().browser()).version().split("\\.", 2)[0])
          >= 152) {
        for (String exit : List.of("call", "nestedCall")) {
          // Chromium may end the tab's process when it blocks a call.
          try (Page tab = page.context().newPage()) {
            attacked(tab, link + "/page?path=hostile.html")
                .evaluate("exit => void setTimeout(exits[exit], 500)", exit);
            page.waitForTimeout(3000);
          }
          assertThat(received(udp)).as("a packet after " + exit).isFalse();
        }
      }
      window.open(canary);
      window.see("1 of 1");

      // The same attacks succeed without the sandbox.
      page.navigate(
          pages.resolve("hostile.html").toUri().toString(),
          new Page.NavigateOptions().setWaitUntil(WaitUntilState.COMMIT));
      page.waitForCondition(() -> connected(tcp));
      page.waitForFunction("typeof exits === 'object'");
      page.evaluate("void exits.call()");
      page.waitForCondition(() -> received(udp));
    }
  }

  private static void readsAReport(Window window, String link) {
    window.open(link);
    window.follow("report.html");
    window.follow("Open");
    window.see("This is a user’s file");
    var report = window.page().frameLocator("iframe");
    report.getByText("1 2 3 7 worker µ").waitFor();
    report.getByText("Another file").click();
    report.getByText("Go to the end").click();
    report.locator("#end:target").waitFor();
    assertThat(window.download(window.page().getByText("Download"))).isNotEmptyFile();

    window.open("/files/lab?folder=pages/&file=pages/report.html");
    window.follow("Open");
    report.getByText("1 2 3 7 worker µ").waitFor();
    window.follow("Show in folder");
    window.see("Versions");
  }

  private static Frame attacked(Page page, String url) {
    page.navigate(url);
    page.frameLocator("main > iframe").getByText("Attacked").waitFor();
    page.frameLocator("main > iframe").getByText("Parts of this page may be missing").waitFor();
    return page.mainFrame().childFrames().getFirst();
  }

  private static boolean connected(ServerSocketChannel server) {
    try (SocketChannel connection = server.accept()) {
      return connection != null;
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  private static boolean received(DatagramChannel server) {
    try {
      return server.receive(ByteBuffer.allocate(1)) != null;
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  private String resource(String name) throws IOException {
    try (InputStream in = requireNonNull(getClass().getResourceAsStream(name))) {
      return new String(in.readAllBytes(), UTF_8);
    }
  }
}
