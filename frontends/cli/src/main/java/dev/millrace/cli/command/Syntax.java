package dev.millrace.cli.command;

import dev.millrace.base.RawText;
import dev.millrace.base.SpellingSuggestion;
import dev.millrace.base.Text;
import dev.millrace.cli.help.CommandPage;
import dev.millrace.cli.help.OptionLine;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.IdentityHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.apache.commons.cli.DefaultParser;
import org.apache.commons.cli.MissingArgumentException;
import org.apache.commons.cli.Option;
import org.apache.commons.cli.Options;
import org.apache.commons.cli.ParseException;
import org.apache.commons.cli.UnrecognizedOptionException;

/// Declares and parses the options and positional arguments (*words*) of one command. It is built
/// only for the command that runs, or whose help is needed, because building it takes start-up
/// time. See decision 17.
public final class Syntax {
  /// The value labels that mark an option as taking a file name, as `DIR` does in `--home DIR`.
  private static final Set<String> FILE_LABELS = Set.of("FILE", "DIR", "OUT");

  private final String name;
  private final String summary;
  private final Options options = new Options();
  private final Set<Option> repeatable = new HashSet<>();

  /// The options that every command accepts, such as `--json`. Compared by identity, because a
  /// command may have its own option with the same name.
  private final Set<Option> common = Collections.newSetFromMap(new IdentityHashMap<>());

  /// The heading under which each option appears on the help page.
  private final Map<Option, String> groups = new HashMap<>();

  private final List<String> examples = new ArrayList<>();
  private List<String> usages = List.of();

  /// The heading for the options that are declared next, or empty for none.
  private String group = "";

  private String wordsLabel = "";
  private String wordsText = "";
  private int fewestWords;
  private int mostWords;
  private boolean verbatimAfterFirst;
  private String verbatimDisablingOption = "";
  private int unknownOptionsAllowedAfter = ANY;

  public Syntax(String name, String summary) {
    this.name = name;
    this.summary = summary;
    flag("Print the output as a single JSON value", "--json");
    flag("Show progress even if standard error is not a terminal", "--progress");
    flag("Don't show progress", "--no-progress");
    value("DIR", "The node's data directory (default: MILLRACE_HOME, or ~/.millrace)", "--home");
    value(
        "TIME",
        "How long to wait if another command is using the data directory (default: 10min; 0 to fail immediately)",
        "--wait");
    flag("Show help for the command", "-h", "--help");
    common.addAll(options.getOptions());
  }

  /// Any number of arguments.
  public static final int ANY = Integer.MAX_VALUE;

  /// An option without a value.
  ///
  /// @param names with their hyphens: a short name, a long name, or both
  public Syntax flag(String helpText, String... names) {
    return add(option(helpText, names).get());
  }

  /// An option with a value.
  public Syntax value(String label, String helpText, String... names) {
    return add(option(helpText, names).hasArg().argName(label).get());
  }

  /// An option with a value that can be given several times.
  public Syntax values(String label, String helpText, String... names) {
    Option option = option(helpText, names).hasArg().argName(label).get();
    repeatable.add(option);
    return add(option);
  }

  private Syntax add(Option option) {
    if (!group.isEmpty()) {
      groups.put(option, group);
    }
    options.addOption(option);
    return this;
  }

  private static Option.Builder option(String helpText, String... names) {
    Option.Builder option = Option.builder().desc(helpText);
    for (String typed : names) {
      if (typed.startsWith("--")) {
        option.longOpt(typed.substring(2));
      } else {
        option.option(typed.substring(1));
      }
    }
    return option;
  }

  /// Declares the positional arguments, and how many of them are allowed.
  ///
  /// @param label how the arguments appear in the usage line, such as `BUCKET/KEY`
  public Syntax words(String label, int fewest, int most, String helpText) {
    fewestWords = fewest;
    mostWords = most;
    wordsLabel = label;
    wordsText = helpText;
    return this;
  }

  /// Declares the actions (subcommands) from which [Arguments#action] chooses. A command line with
  /// no positional arguments selects the first action.
  ///
  /// @param usages one string per action, with its name, arguments and options, such as `rm NAME
  ///   --force`. An argument in brackets is optional, and one with `…` may be repeated. `--*`
  ///   stands for those of the command's options that appear in none of the usage strings. The
  ///   first usage may have no name, in which case its action is the empty string
  public Syntax actions(String... usages) {
    this.usages = List.of(usages);
    return this;
  }

  /// Declares the positional arguments, using the list of actions as their help text.
  ///
  /// @param note text that follows the list on the help page, or an empty string
  public Syntax actionWords(String note) {
    return words("[ACTION …]", 0, ANY, note.isEmpty() ? usages() : usages() + ". " + note);
  }

  /// Lists the declared actions with their arguments, for the text of [#words].
  public String usages() {
    return new Subcommands(name, usages).describe();
  }

  /// Treats everything after the first positional argument as positional too, even if it looks like
  /// an option, unless `option` is given. For example, `run sort -r` leaves `-r` to the program
  /// `sort`, but with `run --exec`, options are parsed wherever they appear.
  public Syntax verbatimAfterFirstWordUnless(String option) {
    verbatimDisablingOption = option;
    verbatimAfterFirst = true;
    return this;
  }

  /// Treats unknown options as positional arguments once this many positional arguments have been
  /// seen.
  public Syntax unknownOptionsAreWordsAfter(int words) {
    unknownOptionsAllowedAfter = words;
    return this;
  }

  /// Adds a heading for the options that follow.
  public Syntax group(String heading) {
    this.group = heading;
    return this;
  }

  /// Adds an example.
  public Syntax example(String line) {
    examples.add(line);
    return this;
  }

  /// The data for the command's help page.
  public CommandPage page() {
    return new CommandPage(
        name, summary, wordsLabel, wordsText, lines(/* common= */ false), examples);
  }

  /// Returns the help lines for the options that every command accepts.
  public static List<OptionLine> commonOptionLines() {
    // A new `Syntax` has only the common options.
    return new Syntax("", "").lines(/* common= */ true);
  }

  static boolean isCommon(Option option) {
    return new Syntax("", "").options.hasLongOption(option.getLongOpt());
  }

  /// Returns the help lines for either the common options, or the command's own options.
  private List<OptionLine> lines(boolean common) {
    return options.getOptions().stream()
        .filter(option -> this.common.contains(option) == common)
        .sorted(Comparator.comparing(Option::getLongOpt))
        .map(option ->
            new OptionLine(
                option.getOpt() == null ? "" : "-" + option.getOpt(),
                longName(option),
                option.hasArg() ? option.getArgName() : "",
                option.getDescription(),
                repeatable.contains(option),
                groups.getOrDefault(option, "")))
        .toList();
  }

  public Arguments parse(List<String> args) {
    // In verbatim mode, the parser stops looking for options at the first positional argument.
    boolean verbatim =
        verbatimAfterFirst
            && args.stream()
                .noneMatch(arg ->
                    arg.equals(verbatimDisablingOption)
                        || arg.startsWith(verbatimDisablingOption + "="));
    DefaultParser parser =
        DefaultParser.builder()
            .setAllowPartialMatching(false)
            .setStripLeadingAndTrailingQuotes(false)
            .get();
    org.apache.commons.cli.CommandLine parsed;
    try {
      parsed =
          parser.parse(
              options,
              (unknownOptionsAllowedAfter == ANY ? args : optionsFirst(args))
                  .toArray(String[]::new),
              verbatim);
    } catch (UnrecognizedOptionException e) {
      throw unknown(e.getOption());
    } catch (MissingArgumentException e) {
      throw new UsageException(
          "option '" + longName(e.getOption()) + "' needs a value: add one after it");
    } catch (ParseException e) {
      throw new UsageException(String.valueOf(e.getMessage()));
    }
    rejectRepeatedOptions(parsed.getOptions());
    checkText(parsed.getOptions());
    Arguments arguments =
        new Arguments(
            parsed,
            new Subcommands(name, usages),
            /* moreFlags= */ Set.of(),
            /* moreValues= */ Map.of());
    List<String> words = arguments.words();
    // In verbatim mode, the parser mistakes an unknown option for the first positional argument, so
    // reject it here.
    if (verbatim && !words.isEmpty() && looksLikeOption(words.getFirst())) {
      throw unknown(words.getFirst());
    }
    checkWordCount(words);
    return arguments;
  }

  /// Implements [#unknownOptionsAreWordsAfter] by reordering the arguments: first the command's own
  /// options, then `--`, then everything else, which the parser then treats as positional. An
  /// unknown option that comes too early stays among the options, so that the parser rejects it.
  private List<String> optionsFirst(List<String> args) {
    List<String> commandOptions = new ArrayList<>();
    List<String> words = new ArrayList<>();
    for (var rest = args.iterator(); rest.hasNext(); ) {
      String word = rest.next();
      if (word.equals("--")) {
        rest.forEachRemaining(words::add);
      } else if (looksLikeOption(word)
          && (words.size() < unknownOptionsAllowedAfter
              || options.hasOption(word.split("=", 2)[0]))) {
        commandOptions.add(word);
        // Keep an option's value with it, as in `--home DIR`.
        if (options.hasOption(word) && options.getOption(word).hasArg() && rest.hasNext()) {
          commandOptions.add(rest.next());
        }
      } else {
        words.add(word);
      }
    }
    commandOptions.add("--");
    commandOptions.addAll(words);
    return commandOptions;
  }

  private static boolean looksLikeOption(String word) {
    return word.startsWith("-") && word.length() > 1;
  }

  /// Builds the error for an argument that the parser didn't recognize as an option. There are
  /// special messages for a flag that was given a value (`--json=yes`), and for a GPU option on a
  /// command that has `--cores`. Otherwise, the message suggests a similar option if there is one.
  private UsageException unknown(String word) {
    int value = word.indexOf('=');
    if (value > 0 && options.hasOption(word.substring(0, value))) {
      return new UsageException(
          "option '%s' takes no value: omit '=' and what follows"
              .formatted(Text.printable(word.substring(0, value))));
    }
    if (options.hasOption("--cores") && word.matches("--(gpus?|nv|rocm)(=.*)?")) {
      return new UsageException(
          "option '%s': GPUs are not supported: omit it to run on CPU cores"
              .formatted(Text.printable(word)));
    }
    List<String> names = options.getOptions().stream().map(Syntax::longName).toList();
    String meant =
        SpellingSuggestion.suggestion(value > 0 ? word.substring(0, value) : word, names);
    // If no option is similar (`meant` is empty), a word such as `-notes.txt` may be a file name.
    return new UsageException(
        "unknown option '"
            + Text.printable(word)
            + "'"
            + (meant.isEmpty() && mostWords > 0 && !word.startsWith("--")
                ? ": names that begin with '-' must come after '--'"
                : meant));
  }

  private void rejectRepeatedOptions(Option[] given) {
    Set<Option> seen = new HashSet<>();
    for (Option option : given) {
      if (!seen.add(option) && !repeatable.contains(option)) {
        throw new UsageException(
            "option '" + longName(option) + "' is given twice: use only one of them");
      }
    }
  }

  private static void checkText(Option[] given) {
    for (Option option : given) {
      // Options that take a file name are exempt, because file names can contain any bytes.
      if (option.hasArg() && !FILE_LABELS.contains(option.getArgName())) {
        requireValidUtf8("option", longName(option) + "=" + option.getValue(""));
      }
    }
  }

  /// Rejects text that isn't valid UTF-8, because it would be altered on its way to the node.
  public static void requireValidUtf8(String what, String typed) {
    if (RawText.hasInvalidUtf8(typed)) {
      throw new UsageException(
          what + " '" + Text.printable(typed) + "' is not valid UTF-8: write it in UTF-8");
    }
  }

  private void checkWordCount(List<String> words) {
    if (words.size() < fewestWords) {
      throw new UsageException("too few arguments: expected " + wordsLabel);
    }
    if (words.size() > mostWords) {
      throw ValueParser.invalidValue("unexpected argument", words.get(mostWords), "remove it");
    }
  }

  private static String longName(Option option) {
    return "--" + option.getLongOpt();
  }
}
