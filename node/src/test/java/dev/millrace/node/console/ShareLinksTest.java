package dev.millrace.node.console;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import dev.millrace.client.operation.LinkOperations;
import dev.millrace.client.operation.LinkOperations.CreateLink;
import dev.millrace.model.BucketName;
import dev.millrace.node.console.ConsoleUser.Answer;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.net.URI;
import java.nio.file.Path;
import java.util.Base64;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.zip.ZipInputStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// The address of a share link, over HTTP.
final class ShareLinksTest {
  private static final BucketName LAB = new BucketName("lab");
  private static final String[] BROWSER = {"Accept", "text/html,*/*"};
  private static final String NAME = "<b>\"x\"\r\n&.html";

  @TempDir Path home;
  private ConsoleNode console;
  private ConsoleUser stranger;

  @BeforeEach
  void start() {
    console = new ConsoleNode(home);
    stranger = console.stranger();
    console.node().files().createBucket(LAB, Optional.empty());
    console.put("lab", "ward/scans/" + NAME, "0123456789");
  }

  @AfterEach
  void stop() {
    console.close();
  }

  private String share(String path, long limit, String password) {
    var request =
        new CreateLink(
            LAB,
            path,
            Optional.empty(),
            Optional.empty(),
            Optional.of(limit),
            Optional.of(password));
    return URI.create(console.node().call(LinkOperations.CREATE_LINK, request).url().orElseThrow())
        .getPath();
  }

  @Test
  void aBrowserGetsAPageAndOthersGetTheBytesUpToTheLimit() {
    String url = share("ward/scans/" + NAME, 2, "");
    Answer page = stranger.get(url, BROWSER);
    assertThat(page.text()).contains("<b>\"x\"", "2 of 2").doesNotContain("ward");
    Answer whole = stranger.get(page.one("a.button:contains(Download)").attr("href"), BROWSER);
    assertThat(whole.body()).isEqualTo("0123456789");
    assertThat(whole.header("Content-Disposition")).startsWith("attachment");
    assertThat(stranger.get(url, "If-None-Match", whole.header("ETag")).status()).isEqualTo(304);
    assertThat(stranger.get(url, "Range", "bytes=0-3").body()).isEqualTo("0123");
    assertThat(stranger.get(url, "Range", "bytes=4-").body()).isEqualTo("456789");

    assertThat(stranger.get(url).status()).isEqualTo(410);
    assertThat(stranger.get(url, "Range", "bytes=1-").status()).isEqualTo(410);
    assertThat(stranger.get(url, BROWSER).text())
        .contains("reached its download limit. Ask the sender");
    assertThat(stranger.get(url + "0", BROWSER).status()).isEqualTo(404);
  }

  @Test
  void thePasswordProtectsNamesAndBytes() throws IOException {
    String url = share("ward/", 0, "sésame: open");
    for (String query : List.of("", "?path=scans/", "?download=1", "?path=missing")) {
      for (Answer answer : List.of(stranger.get(url + query), stranger.get(url + query, BROWSER))) {
        assertThat(answer.status()).isEqualTo(401);
        assertThat(answer.text() + answer.response().headers()).doesNotContain("ward", "scans");
      }
    }
    assertThat(stranger.get(url, "Authorization", "Basic !").status()).isEqualTo(400);
    assertThat(stranger.get(url, "Authorization", basic("wrong")).status()).isEqualTo(401);

    Answer archive = stranger.get(url, "Authorization", basic("sésame: open"));
    try (var zip = new ZipInputStream(new ByteArrayInputStream(archive.response().body()))) {
      assertThat(Objects.requireNonNull(zip.getNextEntry()).getName()).startsWith("scans/<b>");
      assertThat(new String(zip.readAllBytes(), UTF_8)).isEqualTo("0123456789");
    }

    String cookie =
        stranger.post(url, "password", "sésame: open").header("Set-Cookie").split(";", 2)[0];
    String[] unlocked = {"Accept", "text/html", "Cookie", cookie};
    Answer scans = stranger.get(stranger.get(url, unlocked).one("a.file").attr("href"), unlocked);
    Answer file = stranger.get(scans.one("a.file").attr("href"), unlocked);
    assertThat(stranger.get(file.one("a.button:contains(Download)").attr("href"), unlocked).body())
        .isEqualTo("0123456789");
  }

  private static String basic(String password) {
    return "Basic " + Base64.getEncoder().encodeToString((":" + password).getBytes(UTF_8));
  }
}
