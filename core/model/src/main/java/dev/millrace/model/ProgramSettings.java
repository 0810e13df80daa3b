package dev.millrace.model;

import static dev.millrace.base.MillraceException.invalid;

import dev.millrace.base.MillraceException;
import dev.millrace.base.Text;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// The options of a program other than its own arguments: a value for each [ProgramSetting]. They
/// affect the result, so they are part of a job's identity, which decides whether an earlier result
/// can be reused. Immutable.
///
/// Methods such as [#each] and [#withEach] are shorthand for `get` and `with`. A setting needn't
/// have them.
public final class ProgramSettings {
  public static final ProgramSettings NONE =
      new ProgramSettings(
          ProgramSetting.all().stream().<Object>map(ProgramSetting::defaultValue).toList());

  /// The value of each setting, at that setting's index.
  private final List<Object> values;

  private ProgramSettings(List<Object> values) {
    this.values = values;
  }

  @SuppressWarnings("unchecked") // `with` stores only values of the setting's type
  public <T> T get(ProgramSetting<T> setting) {
    return (T) values.get(setting.index());
  }

  /// Whether a setting differs from its default.
  public boolean has(ProgramSetting<?> setting) {
    return !values.get(setting.index()).equals(setting.defaultValue());
  }

  /// Returns a copy in which one setting has another value.
  ///
  /// @throws MillraceException INVALID_ARGUMENT
  public <T> ProgramSettings with(ProgramSetting<T> setting, T value) {
    List<Object> changed = new ArrayList<>(values);
    changed.set(setting.index(), setting.checked(value));
    return new ProgramSettings(List.copyOf(changed));
  }

  public boolean each() {
    return get(ProgramSetting.EACH);
  }

  public ProgramSettings withEach(boolean other) {
    return with(ProgramSetting.EACH, other);
  }

  public Map<String, String> environment() {
    return get(ProgramSetting.ENVIRONMENT);
  }

  public ProgramSettings withEnvironment(Map<String, String> other) {
    return with(ProgramSetting.ENVIRONMENT, other);
  }

  public List<Integer> okStatuses() {
    return get(ProgramSetting.OK_STATUSES);
  }

  public ProgramSettings withOkStatuses(List<Integer> other) {
    return with(ProgramSetting.OK_STATUSES, other);
  }

  public boolean unpack() {
    return get(ProgramSetting.UNPACK);
  }

  public ProgramSettings withUnpack(boolean other) {
    return with(ProgramSetting.UNPACK, other);
  }

  public boolean keepHeader() {
    return get(ProgramSetting.KEEP_HEADER);
  }

  public ProgramSettings withKeepHeader(boolean other) {
    return with(ProgramSetting.KEEP_HEADER, other);
  }

  public boolean asFile() {
    return get(ProgramSetting.AS_FILE);
  }

  public ProgramSettings withAsFile(boolean other) {
    return with(ProgramSetting.AS_FILE, other);
  }

  public List<WithFiles> with() {
    return get(ProgramSetting.WITH);
  }

  public ProgramSettings withFiles(List<WithFiles> other) {
    return with(ProgramSetting.WITH, other);
  }

  public String headerPrefix() {
    return get(ProgramSetting.HEADER_PREFIX);
  }

  public ProgramSettings withHeaderPrefix(String other) {
    return with(ProgramSetting.HEADER_PREFIX, other);
  }

  public boolean keepBraces() {
    return get(ProgramSetting.KEEP_BRACES);
  }

  public ProgramSettings withKeepBraces(boolean other) {
    return with(ProgramSetting.KEEP_BRACES, other);
  }

  public CompanionRule companions() {
    return get(ProgramSetting.COMPANIONS);
  }

  public ProgramSettings withCompanions(CompanionRule other) {
    return with(ProgramSetting.COMPANIONS, other);
  }

  public Optional<ObjectRef> environmentArchive() {
    return get(ProgramSetting.ENVIRONMENT_ARCHIVE);
  }

  public ProgramSettings withEnvironmentArchive(Optional<ObjectRef> other) {
    return with(ProgramSetting.ENVIRONMENT_ARCHIVE, other);
  }

  public boolean rows() {
    return get(ProgramSetting.ROWS);
  }

  public ProgramSettings withRows(boolean other) {
    return with(ProgramSetting.ROWS, other);
  }

  public boolean byKey() {
    return get(ProgramSetting.BY_KEY);
  }

  public ProgramSettings withByKey(boolean other) {
    return with(ProgramSetting.BY_KEY, other);
  }

  public String keySeparator() {
    return get(ProgramSetting.KEY_SEPARATOR);
  }

  public ProgramSettings withKeySeparator(String other) {
    return with(ProgramSetting.KEY_SEPARATOR, other);
  }

  public String outputExtension() {
    return get(ProgramSetting.OUTPUT_EXTENSION);
  }

  public ProgramSettings withOutputExtension(String other) {
    return with(ProgramSetting.OUTPUT_EXTENSION, other);
  }

  public String callGroup() {
    return get(ProgramSetting.CALL_GROUP);
  }

  public ProgramSettings withCallGroup(String other) {
    return with(ProgramSetting.CALL_GROUP, other);
  }

  public Optional<Step> step() {
    return get(ProgramSetting.STEP);
  }

  public ProgramSettings withStep(Optional<Step> other) {
    return with(ProgramSetting.STEP, other);
  }

  /// Returns the exact versions of all `--with` files, and of each environment archive that has
  /// been pinned to one.
  public List<ObjectRef> withVersions() {
    return Stream.concat(
            with().stream().flatMap(files -> files.versions().stream()),
            environmentArchives().stream().filter(archive -> archive.version().isPresent()))
        .toList();
  }

  /// Returns all stored software that the program runs in: its environment or image, and the
  /// environments of its step.
  public List<ObjectRef> environmentArchives() {
    return Stream.concat(
            environmentArchive().stream(),
            step().stream()
                .flatMap(one -> one.environments().stream())
                .map(Step.Environment::archive))
        .toList();
  }

  /// Whether this is a step without an image, or with environments.
  public boolean isStepWithOwnSoftware() {
    return step()
        .filter(one -> environmentArchive().isEmpty() || !one.environments().isEmpty())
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
    return status == 0 || okStatuses().contains(status);
  }

  /// Returns the settings as command-line options of `run`, or an empty list for [#NONE]. Earlier
  /// results are looked up for reuse by this text, so the text for a setting must never change.
  ///
  /// The text distinguishes all settings, with two exceptions: it omits the versions of the
  /// `--with` files (see [#withVersions]), and it has only the name of a step.
  public List<String> words() {
    List<String> words = new ArrayList<>();
    for (ProgramSetting<?> setting : ProgramSetting.all()) {
      words.addAll(setting.wordsIn(this));
    }
    return words;
  }

  @Override
  public boolean equals(@Nullable Object other) {
    return other instanceof ProgramSettings settings && values.equals(settings.values);
  }

  @Override
  public int hashCode() {
    return values.hashCode();
  }

  @Override
  public String toString() {
    return words().toString();
  }
}
