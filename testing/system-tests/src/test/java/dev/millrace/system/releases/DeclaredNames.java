package dev.millrace.system.releases;

import static org.assertj.core.api.Assertions.assertThat;

import dev.millrace.system.process.Cli;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/// Reads the names that a build declares: commands, programs, options, settings, error codes, the
/// fields of files, and the names of the Python package.
final class DeclaredNames {
  /// A `case` of the completion script: `ls)`, or `run:*:--split)` for the value of an option.
  private static final Pattern CASE =
      Pattern.compile("(?m)^    (\\S.*)\\)\n((?:      \\w+='.*'\n)+)");

  private static final Pattern WORDS = Pattern.compile("(?:options|choices|_common)='(.+)'");

  /// A row of the page that is made from the list of settings.
  private static final Pattern SETTING = Pattern.compile("(?m)^\\| `([\\w.-]+)` \\| (\\w+) \\|");

  private static final Pattern ERROR_CODE = Pattern.compile("(?m)^  ([A-Z_]+)\\((\\d+),");

  private static final String ERROR_CODES = "src/main/java/dev/millrace/base/ErrorCode.java";

  private DeclaredNames() {}

  static void addTo(Offer offer, Cli cli) throws Exception {
    Path root = cli.launcher().resolveSibling("");
    addCommands(offer, cli.run("completion", "bash").out());
    // The build may be an earlier release, with other folders.
    Path pages =
        root.resolve(Files.exists(root.resolve("docs/reference")) ? "docs/reference" : "docs");
    addPairs(offer, "settings", SETTING, pages.resolve("configuration.md"));
    Path base = root.resolve(Files.exists(root.resolve("core")) ? "core/base" : "base");
    addPairs(offer, "error codes", ERROR_CODE, base.resolve(ERROR_CODES));

    FileFields.addTo(offer, cli.launcher());
    Path python = root.resolve("clients/python/src/millrace");
    if (Files.exists(python)) {
      Path script = OfferTest.RESOURCES.resolve("python_names.py").toAbsolutePath();
      Cli.Result names = cli.shell("python3 '%s' '%s'".formatted(script, python));
      assertThat(names.status()).as(names.err()).isZero();
      offer.addAll(names.out());
    }
  }

  private static void addCommands(Offer offer, String script) {
    addWords(offer, "every command", script.substring(0, script.indexOf("_millrace_command()")));
    int programs = script.indexOf("_millrace_program()");
    int values = script.indexOf("_millrace_value()");
    for (Matcher found = CASE.matcher(script); found.find(); ) {
      String name = found.group(1);
      if (found.start() < values) {
        String subject = (found.start() < programs ? "command " : "program ") + name;
        offer.add(subject, "exists");
        addWords(offer, subject, found.group(2));
      } else {
        addWords(offer, "values of " + name.replace(":*", "").replace(':', ' '), found.group(2));
      }
    }
  }

  private static void addWords(Offer offer, String subject, String assignments) {
    WORDS
        .matcher(assignments)
        .results()
        .flatMap(list -> Stream.of(list.group(1).split(" ", -1)))
        .forEach(word -> offer.add(subject, word));
  }

  private static void addPairs(Offer offer, String subject, Pattern pair, Path file)
      throws IOException {
    pair.matcher(Files.readString(file))
        .results()
        .forEach(found -> offer.add(subject, found.group(1) + " " + found.group(2)));
  }
}
