package dev.millrace.system.manual;

import static java.util.stream.Collectors.joining;
import static org.assertj.core.api.Assertions.assertThat;

import dev.millrace.system.process.Cli;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/// Runs the commands of a page as its reader types them: in a folder that has the launcher and
/// `docs`, and with a new home. A node gets free ports, and is stopped by [#close].
public final class PageCommands implements AutoCloseable {
  private static final Path ROOT = Path.of("../..").toAbsolutePath().normalize();

  /// Only the message of `down` may follow the last line that a page shows.
  private static final String END = "\n(stopped .*\n)?\\z";

  private final Cli cli;
  private Map<String, String> lastVariables = Map.of();

  public PageCommands(Path folder) throws IOException {
    this(folder, ROOT);
  }

  /// @param installation the folder with the launcher and the `docs` that the commands use
  public PageCommands(Path folder, Path installation) throws IOException {
    cli =
        Cli.of(Files.createDirectory(folder.resolve("home")), folder)
            .launchedBy(installation.resolve("millrace"));
    Files.writeString(cli.home().resolve("millrace.toml"), "[api]\nport = 0\n[s3]\nport = 0\n");
    for (String name : List.of("millrace", "docs")) {
      Files.createSymbolicLink(folder.resolve(name), installation.resolve(name));
    }
  }

  /// The fenced blocks of a page that are marked with this language.
  ///
  /// @param page its path in the repository
  static List<String> blocks(String page, String language) throws IOException {
    return blocksIn(Files.readString(ROOT.resolve(page)), language);
  }

  private static List<String> blocksIn(String text, String language) {
    return Pattern.compile("(?ms)^```" + language + "\n(.*?)^```$")
        .matcher(text)
        .results()
        .map(block -> block.group(1))
        .toList();
  }

  /// Runs all `sh` blocks of a page in one shell. Standard output must have the lines of the page's
  /// `text` blocks, in their order, and end with the last. In those blocks, `…` stands for any
  /// text.
  public void follow(String page, Map<String, String> variables)
      throws IOException, InterruptedException {
    follow(page, List.of(), variables);
  }

  /// Follows only the sections with these headings, or the whole page if there are none.
  void follow(String page, List<String> headings, Map<String, String> variables)
      throws IOException, InterruptedException {
    String whole = Files.readString(ROOT.resolve(page));
    String text =
        headings.isEmpty()
            ? whole
            : headings.stream().map(heading -> section(whole, heading)).collect(joining());
    String printed = run(String.join("", blocksIn(text, "sh")), variables);
    List<String> shown = blocksIn(text, "text").stream().flatMap(String::lines).toList();
    assertThat(shown).as("the output that %s shows", page).isNotEmpty();
    assertThat(printed)
        .containsPattern(
            shown.stream().map(PageCommands::pattern).collect(joining("(?s:.*)", "", END)));
  }

  /// The text between a subheading and the next one.
  private static String section(String text, String heading) {
    Matcher section =
        Pattern.compile("(?ms)^##+ " + Pattern.quote(heading) + "\n(.*?)(?=^##+ |\\z)")
            .matcher(text);
    assertThat(section.find()).as("the page has the heading '%s'", heading).isTrue();
    return section.group(1);
  }

  private static String pattern(String line) {
    return Stream.of(line.split("…", -1)).map(Pattern::quote).collect(joining(".*", "(?m:^", "$)"));
  }

  /// Runs commands that must all succeed, and returns their standard output.
  public String run(String commands, Map<String, String> variables)
      throws IOException, InterruptedException {
    lastVariables = variables;
    Cli.Result result = cli.shell(variables, "set -eu\n" + commands);
    assertThat(result.status()).as("%s%s%s", commands, result.out(), result.err()).isZero();
    return result.out();
  }

  boolean nodeRuns() {
    return cli.nodeRuns();
  }

  @Override
  public void close() throws IOException {
    try {
      var _ = cli.shell(lastVariables, "./millrace down");
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    }
  }
}
