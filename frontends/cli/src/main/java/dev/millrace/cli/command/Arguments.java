package dev.millrace.cli.command;

import dev.millrace.base.ByteUnits;
import dev.millrace.base.Durations;
import dev.millrace.model.VersionId;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Function;
import org.apache.commons.cli.CommandLine;
import org.apache.commons.cli.Option;
import org.jspecify.annotations.Nullable;

/// The parsed arguments that follow a command's name: its options, and its positional arguments
/// (*words*). A method that reads an option's value returns empty if the option isn't given, and
/// throws [UsageException] if its value is invalid.
public final class Arguments {
  private final CommandLine parsed;

  /// The actions (subcommands) that the command declares, such as `ls` and `rm`.
  private final Subcommands subcommands;

  // The options from `withExtraOptions`: those without a value, and those with values.
  private final Set<String> moreFlags;
  private final Map<String, List<String>> moreValues;

  Arguments(
      CommandLine parsed,
      Subcommands subcommands,
      Set<String> moreFlags,
      Map<String, List<String>> moreValues) {
    this.parsed = parsed;
    this.subcommands = subcommands;
    this.moreFlags = moreFlags;
    this.moreValues = moreValues;
  }

  /// Returns these arguments plus options that the parser didn't see, such as those that `millrace
  /// run` finds after the name of the program to run. The extra options can be looked up only by
  /// their long names.
  public Arguments withExtraOptions(Set<String> flags, Map<String, List<String>> values) {
    return new Arguments(parsed, subcommands, flags, values);
  }

  /// Returns the name of the action (subcommand) that the user chose, such as `ls` in `millrace
  /// users ls`. It also checks the arguments against the usage that the command declared for that
  /// action with [Syntax#actions].
  public String action() {
    return subcommands.choose(this);
  }

  /// Returns the options that the user gave but the chosen action doesn't use. Options that all
  /// commands share are never included. The list is empty for a command without actions.
  ///
  /// @throws UsageException if the action or its arguments are wrong
  public List<String> ignoredOptions() {
    if (subcommands.usages().isEmpty()) {
      return List.of();
    }
    List<String> given = new ArrayList<>();
    for (Option option : parsed.getOptions()) {
      if (!Syntax.isCommon(option)) {
        given.add("--" + option.getLongOpt());
      }
    }
    return subcommands.ignoredOptions(this, given);
  }

  /// Whether an option is given, with or without a value.
  public boolean flag(String name) {
    return moreFlags.contains(name) || moreValues.containsKey(name) || parsed.hasOption(name);
  }

  public Optional<String> value(String name) {
    List<String> values = values(name);
    return values.isEmpty() ? Optional.empty() : Optional.of(values.getFirst());
  }

  public List<String> values(String name) {
    String @Nullable [] typed = parsed.getOptionValues(name);
    List<String> values = new ArrayList<>(typed == null ? List.of() : List.of(typed));
    values.addAll(moreValues.getOrDefault(name, List.of()));
    return List.copyOf(values);
  }

  public List<String> words() {
    return List.copyOf(parsed.getArgList());
  }

  public String word(int index) {
    return words().get(index);
  }

  public Optional<String> optionalWord(int index) {
    return index < words().size() ? Optional.of(word(index)) : Optional.empty();
  }

  /// Throws a usage error if any of these options is given.
  ///
  /// @param message the error message, in which `%s` is replaced by the first such option
  public void rejectIfPresent(List<String> options, String message) {
    for (String option : options) {
      if (flag(option)) {
        throw new UsageException(message.replace("%s", option));
      }
    }
  }

  /// Converts an option's value with `parser`.
  ///
  /// @param remedy the advice to show if the parser rejects the value, such as "use a whole number"
  public <T> Optional<T> parse(String option, Function<String, T> parser, String remedy) {
    return value(option).map(text -> ValueParser.parse(option, text, parser, remedy));
  }

  /// Reads a value that must match a regular expression.
  public Optional<String> matching(String option, String pattern, String remedy) {
    Optional<String> text = value(option);
    if (text.isPresent() && !text.get().matches(pattern)) {
      throw ValueParser.invalidValue(option, text.get(), remedy);
    }
    return text;
  }

  /// Reads a number from 1 to `max`.
  public Optional<Integer> count(String option, int max) {
    return value(option).map(text -> ValueParser.count(option, text, max));
  }

  /// Reads a whole number, whose range the caller checks.
  public Optional<Integer> integer(String option) {
    return parse(option, Integer::valueOf, "use a whole number");
  }

  /// Reads a number below 10,000 with up to three decimals.
  public Optional<Double> decimal(String option) {
    return matching(option, "\\d{1,4}(\\.\\d{1,3})?", "use a number such as 2 or 0.5")
        .map(Double::valueOf);
  }

  public Optional<Long> sizeBytes(String option) {
    return parse(option, ByteUnits::parse, "use a size such as 512MiB or 2GiB");
  }

  /// Reads a duration. A number without a unit means seconds.
  ///
  /// @param examples typical values, for the error message
  public Optional<Duration> duration(String option, String examples) {
    Optional<String> text = value(option);
    Optional<Duration> duration = text.flatMap(Durations::parse);
    if (text.isPresent() && duration.isEmpty()) {
      throw ValueParser.invalidValue(option, text.get(), "use a time such as " + examples);
    }
    return duration;
  }

  /// Reads a lifetime, which is a positive number with a unit, such as `30d`. Unlike in
  /// [#duration], the unit is required, so that a bare `30` isn't silently taken as 30 seconds.
  ///
  /// @param neverWord the word that means no expiry, for which 0 is returned
  public Optional<Long> lifetimeMillis(String option, String neverWord) {
    String examples = "30d, 12h or 10min, or '" + neverWord + "'";
    Optional<String> text =
        matching(option, neverWord + "|0*[1-9]\\d*\\D+", "use a time such as " + examples);
    return text.equals(Optional.of(neverWord))
        ? Optional.of(0L)
        : duration(option, examples).map(Duration::toMillis);
  }

  /// Reads a timestamp. A timestamp without an offset is interpreted in the session's time zone.
  public Optional<Instant> time(String option, Session session) {
    return value(option).map(text -> Timestamps.parse(text, session.zone()));
  }

  /// Reads an option that has two allowed values, passed as the parameters `yes` and `no`. Returns
  /// true for the first and false for the second.
  public Optional<Boolean> binaryChoice(String option, String yes, String no) {
    return value(option).map(text -> ValueParser.oneOf(option, text, yes, no).equals(yes));
  }

  /// Reads an option whose value is the name of one of the `allowed` enum constants, in lower case.
  public <E extends Enum<E>> Optional<E> constant(String option, E[] allowed) {
    return value(option).map(text -> ValueParser.constant(option, text, allowed));
  }

  /// Reads the value of `--version`.
  public Optional<VersionId> version() {
    String remedy = "invalid version ID: copy one from 'millrace versions BUCKET/KEY'";
    return value("--version")
        .map(text -> ValueParser.parse("version", text, VersionId::parse, remedy));
  }
}
