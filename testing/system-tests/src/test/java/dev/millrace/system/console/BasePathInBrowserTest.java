package dev.millrace.system.console;

import static org.assertj.core.api.Assertions.assertThat;

import dev.millrace.system.process.Cli;
import dev.millrace.system.process.UpNode;
import dev.millrace.testkit.FreePorts;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// The console through nginx, which removes the path as in MinIO's manual, and serves nothing else.
@Tag("full")
@Tag("needs:chromium")
@Tag("needs:nginx")
final class BasePathInBrowserTest {
  private static final String PASSWORD = "correct horse battery";

  @TempDir Path folder;

  @Test
  void browsersAndCommandsStayBelowThePath() throws Exception {
    int proxyPort = FreePorts.next();
    int port = FreePorts.next();
    String url = "http://127.0.0.1:" + proxyPort + "/minio/UI";
    Cli cli = Cli.of(Files.createDirectory(folder.resolve("home")), folder);
    Files.writeString(
        cli.home().resolve("millrace.toml"), "api.url = '" + url + "/'\ns3.port = 0\n");
    Files.writeString(folder.resolve("nginx.conf"), nginxSettings(proxyPort, port));
    Process nginx =
        new ProcessBuilder(
                "/usr/sbin/nginx", "-p", folder.toString(), "-c", "nginx.conf", "-e", "error.log")
            .start();
    try (var node = UpNode.start(cli, port);
        var chromium = new Chromium();
        Window window = chromium.open(url)) {
      window.firstRun(node.firstRunLink(), "admin", PASSWORD);
      browse(window, url);
      Cli.Result fetched =
          Cli.of(folder.resolve("pc"), folder)
              .shell(
                  """
                  echo '%s' | $MILLRACE login %s --user admin --password-stdin &&
                  $MILLRACE get "$($MILLRACE share admin/note.txt | grep -o 'http[^ ]*')"
                  """
                      .formatted(PASSWORD, url));
      assertThat(fetched.out()).as(fetched.err()).endsWith("<a href=\"/kept\">");

      window.open("http://127.0.0.1:" + port + "/");
      window.page().getByText("My account").first().click();
      window.seePage("My account");
    } finally {
      nginx.destroyForcibly().waitFor();
    }
    assertThat(folder.resolve("outside.log")).content().isEmpty();
  }

  private void browse(Window window, String url) throws IOException {
    window.page().getByText("My account").first().click();
    window.press("Sign out");
    window.page().waitForURL(url + "/sign-in");
    window.open(url + "/files/admin");
    window.fill("Username", "admin");
    window.fill("Password", PASSWORD);
    window.press("Sign in");
    window.page().waitForURL(url + "/files/admin");
    Path note = Files.writeString(folder.resolve("note.txt"), "<a href=\"/kept\">");
    window
        .page()
        .setInputFiles(
            "#choose-files",
            new Path[] {note, Files.write(folder.resolve("large.bin"), new byte[20 << 20])});
    window.see("Uploaded 2 files");
    window.follow("note.txt");
    window.see("<a href=\"/kept\">");
    assertThat(window.download(window.page().locator("#details a[href*=download]").first()))
        .hasSameBinaryContentAs(note);
    window.page().waitForResponse(url + "/events", () -> window.open(url + "/jobs"));
    window.check("under-a-path");
  }

  private static String nginxSettings(int proxyPort, int port) {
    return """
    daemon off; master_process off; pid nginx.pid; events {}
    http {
      access_log off; proxy_buffering off; proxy_http_version 1.1; client_max_body_size 0;
      client_body_temp_path t; proxy_temp_path t; fastcgi_temp_path t; uwsgi_temp_path t; scgi_temp_path t;
      server {
        listen 127.0.0.1:%s;
        location / { access_log outside.log; return 404; }
        location /minio/UI/ { proxy_pass http://127.0.0.1:%s/; proxy_set_header Host $http_host; }
      }
    }
    """
        .formatted(proxyPort, port);
  }
}
