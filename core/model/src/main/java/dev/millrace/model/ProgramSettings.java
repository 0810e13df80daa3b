package dev.millrace.model;

import static dev.millrace.base.MillraceException.invalid;

import dev.millrace.base.MillraceException;
import dev.millrace.base.Text;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.Consumer;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/// The options of a program other than its own arguments. They affect the result, so they are part
/// of a job's identity, which decides whether an earlier result can be reused. Release 0.1 supports
/// none of them.
///
/// @param each whether each input gets its own output, under the job's output folder
/// @param environment the command's environment variables
/// @param okStatuses the exit statuses, besides 0, that count as success
/// @param unpack whether compressed inputs are decompressed before the program reads them
/// @param keepHeader whether each run of the command prints a header, which should appear only once
///   in the result
/// @param asFile whether each run of the command gets one whole input as a file, whose path
///   replaces `{}`
/// @param with additional stored files that every run of the command can read (`--with`)
/// @param headerPrefix the prefix that marks header lines in the command's input and output, or
///   empty
/// @param keepBraces whether `{}` in the command is left unchanged, instead of being a placeholder
/// @param companions which extra files accompany each input, such as the index `a.bam.bai` for
///   `a.bam`
/// @param environmentArchive the stored conda environment or venv in which the command runs. It is
///   pinned to a version once the job is accepted
/// @param rows whether the command runs once for each row of a parameter table, so that each input
///   stands for a row (see [ParameterRows])
/// @param byKey whether the command's output lines are grouped by key, as in MapReduce. The reduce
///   command then runs many times, each time over the sorted lines of a subset of the keys
/// @param keySeparator the ASCII character that ends a line's key, or empty for the default, a tab.
///   The two characters `\t` are accepted for a tab
/// @param outputExtension replaces the input's extension in the name of each output, or empty to
///   keep the name. A leading dot is dropped
/// @param callGroup identifies the Python executor whose calls the job runs, or empty. The jobs of
///   one group can't replace each other's files. See decision 232
/// @param step present if the job is a step of a pipeline, in which case it defines the command
public record ProgramSettings(
    boolean each,
    Map<String, String> environment,
    List<Integer> okStatuses,
    boolean unpack,
    boolean keepHeader,
    boolean asFile,
    List<WithFiles> with,
    String headerPrefix,
    boolean keepBraces,
    CompanionRule companions,
    Optional<ObjectRef> environmentArchive,
    boolean rows,
    boolean byKey,
    String keySeparator,
    String outputExtension,
    String callGroup,
    Optional<Step> step) {
  public static final ProgramSettings NONE =
      new ProgramSettings(
          /* each= */ false,
          /* environment= */ Map.of(),
          /* okStatuses= */ List.of(),
          /* unpack= */ false,
          /* keepHeader= */ false,
          /* asFile= */ false,
          /* with= */ List.of(),
          /* headerPrefix= */ "",
          /* keepBraces= */ false,
          CompanionRule.NONE,
          /* environmentArchive= */ Optional.empty(),
          /* rows= */ false,
          /* byKey= */ false,
          /* keySeparator= */ "",
          /* outputExtension= */ "",
          /* callGroup= */ "",
          /* step= */ Optional.empty());

  private static final int MAX_STATUS = 255;
  private static final int MAX_NAME_CHARS = 64;

  /// @throws MillraceException INVALID_ARGUMENT
  public ProgramSettings {
    environment = Collections.unmodifiableMap(new TreeMap<>(environment));
    environment.forEach(ProgramSettings::checkVariable);
    okStatuses = okStatuses.stream().sorted().distinct().toList();
    okStatuses.forEach(ProgramSettings::checkStatus);
    with = List.copyOf(with);
    keySeparator = keySeparator.equals("\\t") ? "\t" : keySeparator;
    if (!keySeparator.matches("[\\x01-\\x7f&&[^\\n]]?")) {
      throw invalid(
          "key separator '%s': it must be one ASCII character other than a newline: use ' ' or ',', for example"
              .formatted(Text.printable(keySeparator)));
    }
    if (!outputExtension.isEmpty()
        && (outputExtension.length() > MAX_NAME_CHARS
            || !outputExtension.matches("\\.?[\\w+-]+(?:\\.[\\w+-]+)*"))) {
      throw invalid(
          "output extension '%s': not a file extension: use one such as bam or vcf.gz"
              .formatted(Text.printable(outputExtension)));
    }
    outputExtension = outputExtension.substring(outputExtension.startsWith(".") ? 1 : 0);
    if (callGroup.length() > MAX_NAME_CHARS
        || !callGroup.chars().allMatch(Character::isLetterOrDigit)) {
      throw invalid("callGroup: not an identifier: use up to 64 letters and digits");
    }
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

  private static void checkStatus(int status) {
    if (status < 0 || status > MAX_STATUS) {
      throw invalid("exit status " + status + ": out of range: use a number from 0 to 255");
    }
  }

  public ProgramSettings withEach(boolean other) {
    return copyWith(draft -> draft.each = other);
  }

  public ProgramSettings withEnvironment(Map<String, String> other) {
    return copyWith(draft -> draft.environment = other);
  }

  public ProgramSettings withOkStatuses(List<Integer> other) {
    return copyWith(draft -> draft.okStatuses = other);
  }

  public ProgramSettings withUnpack(boolean other) {
    return copyWith(draft -> draft.unpack = other);
  }

  public ProgramSettings withKeepHeader(boolean other) {
    return copyWith(draft -> draft.keepHeader = other);
  }

  public ProgramSettings withAsFile(boolean other) {
    return copyWith(draft -> draft.asFile = other);
  }

  public ProgramSettings withFiles(List<WithFiles> other) {
    return copyWith(draft -> draft.with = other);
  }

  public ProgramSettings withHeaderPrefix(String other) {
    return copyWith(draft -> draft.headerPrefix = other);
  }

  public ProgramSettings withKeepBraces(boolean other) {
    return copyWith(draft -> draft.keepBraces = other);
  }

  public ProgramSettings withCompanions(CompanionRule other) {
    return copyWith(draft -> draft.companions = other);
  }

  public ProgramSettings withEnvironmentArchive(Optional<ObjectRef> other) {
    return copyWith(draft -> draft.environmentArchive = other);
  }

  public ProgramSettings withRows(boolean other) {
    return copyWith(draft -> draft.rows = other);
  }

  public ProgramSettings withByKey(boolean other) {
    return copyWith(draft -> draft.byKey = other);
  }

  public ProgramSettings withKeySeparator(String other) {
    return copyWith(draft -> draft.keySeparator = other);
  }

  public ProgramSettings withOutputExtension(String other) {
    return copyWith(draft -> draft.outputExtension = other);
  }

  public ProgramSettings withCallGroup(String other) {
    return copyWith(draft -> draft.callGroup = other);
  }

  public ProgramSettings withStep(Optional<Step> other) {
    return copyWith(draft -> draft.step = other);
  }

  private ProgramSettings copyWith(Consumer<Draft> change) {
    Draft draft = new Draft();
    change.accept(draft);
    return new ProgramSettings(
        draft.each,
        draft.environment,
        draft.okStatuses,
        draft.unpack,
        draft.keepHeader,
        draft.asFile,
        draft.with,
        draft.headerPrefix,
        draft.keepBraces,
        draft.companions,
        draft.environmentArchive,
        draft.rows,
        draft.byKey,
        draft.keySeparator,
        draft.outputExtension,
        draft.callGroup,
        draft.step);
  }

  /// A copy whose fields can be changed.
  private final class Draft {
    boolean each = each();
    Map<String, String> environment = environment();
    List<Integer> okStatuses = okStatuses();
    boolean unpack = unpack();
    boolean keepHeader = keepHeader();
    boolean asFile = asFile();
    List<WithFiles> with = with();
    String headerPrefix = headerPrefix();
    boolean keepBraces = keepBraces();
    CompanionRule companions = companions();
    Optional<ObjectRef> environmentArchive = environmentArchive();
    boolean rows = rows();
    boolean byKey = byKey();
    String keySeparator = keySeparator();
    String outputExtension = outputExtension();
    String callGroup = callGroup();
    Optional<Step> step = step();
  }

  /// Returns the exact versions of all `--with` files, and of each environment archive that has
  /// been pinned to one.
  public List<ObjectRef> withVersions() {
    return Stream.concat(
            with.stream().flatMap(files -> files.versions().stream()),
            environmentArchives().stream().filter(archive -> archive.version().isPresent()))
        .toList();
  }

  /// Returns all stored software that the program runs in: its environment or image, and the
  /// environments of its step.
  public List<ObjectRef> environmentArchives() {
    return Stream.concat(
            environmentArchive.stream(),
            step.stream()
                .flatMap(one -> one.environments().stream())
                .map(Step.Environment::archive))
        .toList();
  }

  /// Whether this is a step without an image, or with environments.
  public boolean isStepWithOwnSoftware() {
    return step.filter(one -> environmentArchive.isEmpty() || !one.environments().isEmpty())
        .isPresent();
  }

  /// Returns a copy with environment variables parsed from `NAME=VALUE` strings. If a name is
  /// repeated, the last value wins.
  public ProgramSettings withVariables(List<String> typed) {
    Map<String, String> variables = new HashMap<>();
    for (String variable : typed) {
      String[] parts = variable.split("=", 2);
      if (parts.length < 2) {
        throw invalid(
            "variable '" + Text.printable(variable) + "': it has no value: use NAME=VALUE");
      }
      variables.put(parts[0], parts[1]);
    }
    return withEnvironment(variables);
  }

  /// Returns a copy with exit statuses parsed from a list such as `0,1`.
  public ProgramSettings withOkStatuses(Optional<String> typed) {
    List<String> words = typed.map(list -> List.of(list.split(",", -1))).orElse(List.of());
    if (!words.stream().allMatch(word -> word.strip().matches("\\d{1,9}"))) {
      throw invalid(
          "exit statuses '%s': not a list of numbers: use a value such as 0,1"
              .formatted(Text.printable(typed.orElse(""))));
    }
    return withOkStatuses(words.stream().map(String::strip).map(Integer::valueOf).toList());
  }

  /// Whether a command that ends with this status has succeeded.
  public boolean accepts(int status) {
    return status == 0 || okStatuses.contains(status);
  }

  /// Returns the settings as command-line options of `run`, or an empty list for [#NONE]. Earlier
  /// results are looked up for reuse by this text, so the text for a setting must never change.
  ///
  /// The text distinguishes all settings, with two exceptions: it omits the versions of the
  /// `--with` files (see [#withVersions]), and it has only the name of a step.
  public List<String> words() {
    List<String> words = new ArrayList<>();
    if (each) {
      words.add("--each");
    }
    environment.forEach((name, value) -> words.add("--env=" + name + "=" + value));
    if (!okStatuses.isEmpty()) {
      words.add(
          okStatuses.stream()
              .map(String::valueOf)
              .collect(Collectors.joining(",", "--ok-status=", "")));
    }
    if (unpack) {
      words.add("--unpack");
    }
    if (keepHeader) {
      words.add("--keep-header");
    }
    if (asFile) {
      words.add("--as-file");
    }
    with.forEach(files -> words.add("--with=" + files.name()));
    if (!headerPrefix.isEmpty()) {
      words.add("--header-prefix=" + headerPrefix);
    }
    if (keepBraces) {
      words.add("--keep-braces");
    }
    companions.texts().forEach(pattern -> words.add("--companion=" + pattern));
    environmentArchive.ifPresent(archive -> words.add("--environment=" + archive));
    if (rows) {
      words.add("--rows");
    }
    if (byKey) {
      words.add("--by-key");
    }
    if (!keySeparator.isEmpty()) {
      words.add("--key-separator=" + keySeparator);
    }
    if (!outputExtension.isEmpty()) {
      words.add("--output-extension=" + outputExtension);
    }
    if (!callGroup.isEmpty()) {
      words.add("--call-group=" + callGroup);
    }
    // The results of workflow steps are never recorded for reuse, so this text needn't distinguish
    // between steps.
    step.ifPresent(one -> words.add("--step=" + one.name()));
    return words;
  }

  @Override
  public String toString() {
    return words().toString();
  }
}
