package dev.millrace.system.console;

import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;

import com.microsoft.playwright.Route;
import dev.millrace.system.cluster.Server;
import dev.millrace.system.process.Cli;
import dev.millrace.testkit.Await;
import java.io.IOException;
import java.net.URI;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/// The [Story] on `millrace local 3`. The user's gateway is killed during the upload.
@Tag("full")
@Timeout(value = 20, unit = TimeUnit.MINUTES)
@Tag("needs:chromium")
@Tag("cluster")
final class ClusterStoryTest {
  private static final List<String> LOCAL = List.of("local", "3", "--restart", "never");

  @Test
  void anUploadGoesOnAtAnotherGateway(@TempDir Path work) throws Exception {
    Story story = new Story(work);
    try (Server local = new Server("console", Cli.of(work.resolve("home"), work), LOCAL)) {
      local.awaitOutput("\nready");
      URI firstRun = URI.create(find(local, "http\\S+/first-run\\S+").group());
      Matcher third = find(local, "(\\d+) +m3 +\\S+ +(http\\S+)");
      try (Chromium chromium = new Chromium();
          Window user = chromium.open(third.group(2));
          Window stranger = chromium.open(firstRun.toString())) {
        try (Window administrator = chromium.open(firstRun.toString())) {
          administrator.firstRun(firstRun, "admin", Story.PASSWORD);
          story.makeTheUser(administrator);
        }
        user.signIn(Story.USER, Story.PASSWORD);
        story.openFiles(user);
        List<Route> held = new ArrayList<>();
        user.holdUploads(held);
        user.drop(story.recordings());
        // After a failure the script sends one small request, which gets through.
        user.next(held).abort();
        user.next(held).resume();
        Route rest = user.next(held);
        user.see("Uploading: 1 of 2");
        local.killChild(Long.parseLong(third.group(1)));
        rest.abort();
        user.see("Trying again");

        user.page().onDialog(dialog -> dialog.accept());
        user.open(firstRun.resolve("/files").toString());
        continueTheUpload(user, story, held);
        seeThatACopyIsMissing(user);
        story.openFiles(user);
        story.compress(user);
        story.download(stranger, story.share(user));
        story.delete(user);
        story.sendFiles(stranger, story.askForFiles(user));
      }
    }
  }

  private static void continueTheUpload(Window user, Story story, List<Route> held)
      throws Exception {
    reloadUntil(user, "Recordings");
    held.clear();
    user.drop(story.recordings());
    user.press("Skip");
    Route continued = user.next(held);
    assertThat(continued.request().headers()).containsEntry("upload-offset", "1048576");
    continued.resume();
    user.page().unrouteAll();
    user.see("Uploaded 1 file");
  }

  private static void seeThatACopyIsMissing(Window user) throws Exception {
    user.follow("Recordings");
    user.follow("holter.edf");
    user.page().waitForURL(Pattern.compile("file="));
    reloadUntil(user, "2 of 3");
    // The lost machine is listed only until its volumes are fenced.
    user.see("will create the missing copies when enough machines are online");
    user.check("copies");
  }

  /// The cluster needs a while to elect a leader, and to count a node as lost.
  private static void reloadUntil(Window user, String text) throws Exception {
    Await.until(
        text, () -> requireNonNull(user.page().reload()).text(), page -> page.contains(text));
  }

  private static Matcher find(Server local, String pattern) throws IOException {
    Matcher matcher = Pattern.compile(pattern).matcher(local.output());
    assertThat(matcher.find()).as("%s in %s", pattern, local.output()).isTrue();
    return matcher;
  }
}
