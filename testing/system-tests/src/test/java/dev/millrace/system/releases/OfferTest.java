package dev.millrace.system.releases;

import static org.assertj.core.api.Assertions.assertThat;

import dev.millrace.system.cluster.Server;
import dev.millrace.system.process.Cli;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// Programs keep working: this build offers everything in `offer.txt`, the list of the last
/// release. It may offer more.
///
/// The test writes what it finds to `target/offer.txt`, which becomes the list at a release.
/// `-Dmillrace.offer.launcher=PATH` examines another build.
@Tag("slow")
final class OfferTest {
  static final Path RESOURCES = Path.of("src/test/resources/dev/millrace/system/releases");

  /// The command in a line of `calls.txt`.
  private static final Pattern CALLED =
      Pattern.compile(
          "(?m)^(?:# not called:|(?:until |status |\\w+=\\S+ )*millrace(?: --home \\w+)?(?: --json)?) ([\\w-]+)");

  @Test
  @Tag("full")
  @Tag("needs:procps")
  @Tag("needs:python3")
  @Tag("needs:sandbox")
  void nothingThatTheLastReleaseOfferedIsGone(@TempDir Path work) throws Exception {
    Cli own = Cli.of(work.resolve("home"), work);
    Cli cli =
        own.launchedBy(
            Path.of(System.getProperty("millrace.offer.launcher", own.launcher().toString())));
    Offer found = new Offer();
    String version;
    DeclaredNames.addTo(found, cli);
    try (Server local = new Server("offer", cli, List.of("local", "1"));
        Calls calls = new Calls(cli)) {
      local.awaitOutput("\nready");
      calls.addTo(found, Files.readString(RESOURCES.resolve("calls.txt")));
      DescribedRoutes.addTo(found, calls.answerTo("GET /api/v1/openapi.json"));
      version = calls.answerTo("millrace --json version").path("version").asString();
      local.stop();
    }
    Files.writeString(Path.of("target/offer.txt"), heading(version) + found.text());

    Offer released = Offer.parse(Files.readString(RESOURCES.resolve("offer.txt")));
    assertThat(released.text()).contains("command put\n", "python millrace.Client\n");
    assertThat(released.missingFrom(found)).isEmpty();
  }

  /// A new command enters the list at a release. From then on its output must be pinned too.
  @Test
  void everyReleasedCommandIsCalledOrHasAReasonNotToBe() throws IOException {
    String calls = Files.readString(RESOURCES.resolve("calls.txt"));
    List<String> called = CALLED.matcher(calls).results().map(it -> it.group(1)).toList();
    List<String> commands =
        Offer.parse(Files.readString(RESOURCES.resolve("offer.txt"))).subjects().stream()
            .filter(subject -> subject.startsWith("command "))
            .map(subject -> subject.substring("command ".length()))
            .toList();
    assertThat(commands).contains("put", "users");
    assertThat(commands.stream().filter(command -> !called.contains(command)))
        .as("add a line to calls.txt")
        .isEmpty();
  }

  /// Fails when work on a further version begins, and the release before it was not pinned.
  @Test
  void thePinsAreThoseOfTheLastRelease() throws IOException {
    String building = first("<version>([\\d.]+)", "pom.xml");
    String released = first("(?m)^## (?!" + Pattern.quote(building) + ")([\\d.]+)", "CHANGELOG.md");
    String remedy = "follow 'Releases' in CONTRIBUTING.md";
    assertThat(Files.readAllLines(RESOURCES.resolve("offer.txt")).getFirst() + "\n")
        .as(remedy)
        .isIn(heading(released), heading(building));
    assertThat(OldHome.withAccounts())
        .as(remedy)
        .contains(new OldHome(released + "-stopped"), new OldHome(released + "-killed"));
  }

  private static String first(String pattern, String file) throws IOException {
    String text = Files.readString(Cli.LAUNCHER.resolveSibling(file));
    return Pattern.compile(pattern).matcher(text).results().findFirst().orElseThrow().group(1);
  }

  private static String heading(String version) {
    return "# What release " + version + " offers\n";
  }

  @Test
  void onlyWhatLeavesTheListCounts() {
    Offer released = Offer.parse("command ls\n  -r\n  --versions\ncommand rm\n  -r\n");
    Offer later = Offer.parse("command ls\n  -r\n  --at\ncommand mv\n  -r\n");
    assertThat(released.missingFrom(later))
        .containsExactly("command ls: --versions", "command rm: -r");
  }
}
