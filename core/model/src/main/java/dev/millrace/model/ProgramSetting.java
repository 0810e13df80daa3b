package dev.millrace.model;

import static dev.millrace.base.MillraceException.invalid;

import dev.millrace.base.Text;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.Function;
import java.util.function.UnaryOperator;
import java.util.stream.Collectors;

/// Declares one of the [ProgramSettings]: its name in the HTTP API, its default, its check and its
/// words on the command line.
///
/// A flag or a text needs only its declaration here and its stored form in `ProgramCodec`, because
/// the API's JSON and schema follow [#flags] and [#texts]. A setting of another type also needs its
/// JSON in `ProgramJson` and `JobSchemas`.
///
/// Earlier results are looked up by the words of all settings, in the order of these declarations.
/// So the words and their order must never change.
///
/// @param <T> the type of the setting's value, which is immutable
public final class ProgramSetting<T> {
  private static final int MAX_STATUS = 255;
  private static final int MAX_NAME_CHARS = 64;

  // The declarations below fill these lists while the class is initialized.
  private static final List<ProgramSetting<?>> ALL = new ArrayList<>();
  private static final List<ProgramSetting<Boolean>> FLAGS = new ArrayList<>();
  private static final List<ProgramSetting<String>> TEXTS = new ArrayList<>();

  /// Whether each input gets its own output, under the job's output folder.
  public static final ProgramSetting<Boolean> EACH = flag("each", "--each");

  /// The command's environment variables.
  public static final ProgramSetting<Map<String, String>> ENVIRONMENT =
      declare(
          "environment",
          Map.of(),
          ProgramSetting::checkVariables,
          variables ->
              variables.entrySet().stream()
                  .map(it -> "--env=" + it.getKey() + "=" + it.getValue())
                  .toList());

  /// The exit statuses, besides 0, that count as success.
  public static final ProgramSetting<List<Integer>> OK_STATUSES =
      declare(
          "okStatuses",
          List.of(),
          ProgramSetting::checkStatuses,
          statuses ->
              List.of(
                  statuses.stream()
                      .map(String::valueOf)
                      .collect(Collectors.joining(",", "--ok-status=", ""))));

  /// Whether compressed inputs are decompressed before the program reads them.
  public static final ProgramSetting<Boolean> UNPACK = flag("unpack", "--unpack");

  /// Whether each run of the command prints a header, which should appear only once in the result.
  public static final ProgramSetting<Boolean> KEEP_HEADER = flag("keepHeader", "--keep-header");

  /// Whether each run of the command gets one whole input as a file, whose path replaces `{}`.
  public static final ProgramSetting<Boolean> AS_FILE = flag("asFile", "--as-file");

  /// Additional stored files that every run of the command can read. The words omit their versions.
  public static final ProgramSetting<List<WithFiles>> WITH =
      declare(
          "with",
          List.of(),
          List::copyOf,
          files -> files.stream().map(it -> "--with=" + it.name()).toList());

  /// The prefix that marks header lines in the command's input and output, or empty.
  public static final ProgramSetting<String> HEADER_PREFIX =
      text("headerPrefix", "--header-prefix", UnaryOperator.identity());

  /// Whether `{}` in the command is left unchanged, instead of being a placeholder.
  public static final ProgramSetting<Boolean> KEEP_BRACES = flag("keepBraces", "--keep-braces");

  /// Which extra files accompany each input, such as the index `a.bam.bai` for `a.bam`.
  public static final ProgramSetting<CompanionRule> COMPANIONS =
      declare(
          "companions",
          CompanionRule.NONE,
          UnaryOperator.identity(),
          rule -> rule.texts().stream().map(pattern -> "--companion=" + pattern).toList());

  /// The stored conda environment or venv in which the command runs. It is pinned to a version once
  /// the job is accepted.
  public static final ProgramSetting<Optional<ObjectRef>> ENVIRONMENT_ARCHIVE =
      declare(
          "environmentArchive",
          Optional.empty(),
          UnaryOperator.identity(),
          archive -> List.of("--environment=" + archive.orElseThrow()));

  /// Whether the command runs once for each row of a parameter table, so that each input stands for
  /// a row (see [ParameterRows]).
  public static final ProgramSetting<Boolean> ROWS = flag("rows", "--rows");

  /// Whether the command's output lines are grouped by key, as in MapReduce. The reduce command
  /// then runs many times, each time over the sorted lines of a subset of the keys.
  public static final ProgramSetting<Boolean> BY_KEY = flag("byKey", "--by-key");

  /// The ASCII character that ends a line's key, or empty for the default, a tab. The two
  /// characters `\t` are accepted for a tab.
  public static final ProgramSetting<String> KEY_SEPARATOR =
      text("keySeparator", "--key-separator", ProgramSetting::checkSeparator);

  /// Replaces the input's extension in the name of each output, or is empty to keep the name. A
  /// leading dot is dropped.
  public static final ProgramSetting<String> OUTPUT_EXTENSION =
      text("outputExtension", "--output-extension", ProgramSetting::checkExtension);

  /// Identifies the Python executor whose calls the job runs, or is empty. The jobs of one group
  /// can't replace each other's files.
  public static final ProgramSetting<String> CALL_GROUP =
      text("callGroup", "--call-group", ProgramSetting::checkCallGroup);

  /// Present if the job is a step of a pipeline, in which case it defines the command. The results
  /// of steps are never recorded for reuse, so the words have only the step's name.
  public static final ProgramSetting<Optional<Step>> STEP =
      declare(
          "step",
          Optional.empty(),
          UnaryOperator.identity(),
          step -> List.of("--step=" + step.orElseThrow().name()));

  private final int index;
  private final String name;
  private final T defaultValue;
  private final UnaryOperator<T> check;
  private final Function<T, List<String>> words;

  private ProgramSetting(
      int index,
      String name,
      T defaultValue,
      UnaryOperator<T> check,
      Function<T, List<String>> words) {
    this.index = index;
    this.name = name;
    this.defaultValue = defaultValue;
    this.check = check;
    this.words = words;
  }

  /// Declares a setting of any type.
  ///
  /// @param check refuses a value with INVALID_ARGUMENT, or returns its normal form
  /// @param words formats any value but the default as options of `run`
  private static <T> ProgramSetting<T> declare(
      String name, T defaultValue, UnaryOperator<T> check, Function<T, List<String>> words) {
    var setting = new ProgramSetting<>(ALL.size(), name, defaultValue, check, words);
    ALL.add(setting);
    return setting;
  }

  private static ProgramSetting<Boolean> flag(String name, String option) {
    FLAGS.add(declare(name, false, UnaryOperator.identity(), _ -> List.of(option)));
    return FLAGS.getLast();
  }

  private static ProgramSetting<String> text(
      String name, String option, UnaryOperator<String> check) {
    TEXTS.add(declare(name, "", check, value -> List.of(option + "=" + value)));
    return TEXTS.getLast();
  }

  public static List<ProgramSetting<?>> all() {
    return Collections.unmodifiableList(ALL);
  }

  /// The settings that are true or false, and false by default.
  public static List<ProgramSetting<Boolean>> flags() {
    return Collections.unmodifiableList(FLAGS);
  }

  /// The settings that are strings, and empty by default.
  public static List<ProgramSetting<String>> texts() {
    return Collections.unmodifiableList(TEXTS);
  }

  /// The name of the setting's field in the HTTP API and in stored rules.
  public String name() {
    return name;
  }

  int index() {
    return index;
  }

  T defaultValue() {
    return defaultValue;
  }

  T checked(T value) {
    return check.apply(value);
  }

  List<String> wordsIn(ProgramSettings settings) {
    return settings.has(this) ? words.apply(settings.get(this)) : List.of();
  }

  @Override
  public String toString() {
    return name;
  }

  private static Map<String, String> checkVariables(Map<String, String> variables) {
    Map<String, String> sorted = Collections.unmodifiableMap(new TreeMap<>(variables));
    sorted.forEach(ProgramSetting::checkVariable);
    return sorted;
  }

  private static void checkVariable(String name, String value) {
    String what = "variable '" + Text.printable(name) + "'";
    if (!name.matches("[A-Za-z_][A-Za-z0-9_]*")) {
      throw invalid(
          what + ": invalid name: use letters, digits and _, and don't start with a digit");
    }
    if (name.startsWith("MILLRACE_")) {
      throw invalid(what + ": names that start with MILLRACE_ are reserved: choose another");
    }
    if (value.indexOf('\0') >= 0) {
      throw invalid(what + ": its value has a NUL character: remove it");
    }
  }

  private static List<Integer> checkStatuses(List<Integer> statuses) {
    List<Integer> sorted = statuses.stream().sorted().distinct().toList();
    sorted.forEach(ProgramSetting::checkStatus);
    return sorted;
  }

  private static void checkStatus(int status) {
    if (status < 0 || status > MAX_STATUS) {
      throw invalid("exit status " + status + ": out of range: use a number from 0 to 255");
    }
  }

  private static String checkSeparator(String typed) {
    String separator = typed.equals("\\t") ? "\t" : typed;
    if (!separator.matches("[\\x01-\\x7f&&[^\\n]]?")) {
      throw invalid(
          "key separator '%s': it must be one ASCII character other than a newline: use ' ' or ',', for example"
              .formatted(Text.printable(separator)));
    }
    return separator;
  }

  private static String checkExtension(String extension) {
    if (!extension.isEmpty()
        && (extension.length() > MAX_NAME_CHARS
            || !extension.matches("\\.?[\\w+-]+(?:\\.[\\w+-]+)*"))) {
      throw invalid(
          "output extension '%s': not a file extension: use one such as bam or vcf.gz"
              .formatted(Text.printable(extension)));
    }
    return extension.substring(extension.startsWith(".") ? 1 : 0);
  }

  private static String checkCallGroup(String group) {
    if (group.length() > MAX_NAME_CHARS || !group.chars().allMatch(Character::isLetterOrDigit)) {
      throw invalid("callGroup: not an identifier: use up to 64 letters and digits");
    }
    return group;
  }
}
