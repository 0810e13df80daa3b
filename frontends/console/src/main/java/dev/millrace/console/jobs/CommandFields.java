package dev.millrace.console.jobs;

import dev.millrace.console.frame.Form;
import dev.millrace.console.frame.Url;
import dev.millrace.model.CompanionRule;
import dev.millrace.model.ObjectRef;
import dev.millrace.model.Program.Cut;
import dev.millrace.model.Program.Cut.Unit;
import dev.millrace.model.Program.Executable;
import dev.millrace.model.ProgramSettings;
import dev.millrace.model.WithFiles;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/// Converts between a job's shell command, with its options, and the fields of the job form. The
/// options include the [Cut], which says how the input is split between tasks. Has no side effects.
///
/// [#fillIn] sets the values that the form shows, and [#read] parses the submitted form. Only the
/// text fields that the user changed are parsed: `fields.read(form, name, original, parse)` returns
/// `original` for an unchanged field, and otherwise applies `parse` to the submitted text.
final class CommandFields {
  private CommandFields() {}

  /// Sets the form's initial values from `command`. The field `environment` holds environment
  /// variables, whereas `software` selects a stored conda environment or venv. The field `with`
  /// lists additional stored files that the command can read.
  static void fillIn(Executable command, FieldValues fields) {
    ProgramSettings settings = command.settings();
    // At most one of a cut's `recordStart`, `recordEnd` and `recordLines` is set, so the three
    // share the field `record`. The field `split` says which of them it holds.
    Cut cut = combinedCut(command);
    fields
        .putText("command", command.command())
        .putText("reduce", command.reduce().orElse(""))
        .put("files", command.files())
        .put("split", splitChoice(cut))
        .put("record", cut.recordStart() + cut.recordEnd() + count(cut.recordLines()))
        .put("header", count(cut.headerLines()))
        .put("header-prefix", settings.headerPrefix())
        .put("keep-header", settings.keepHeader())
        .put("as-file", settings.asFile())
        .put("keep-braces", settings.keepBraces())
        .put("by-key", settings.byKey())
        .put("key-separator", settings.keySeparator().replace("\t", "\\t"))
        .put(
            "software",
            settings.environmentArchive().map(CommandFields::environmentChoice).orElse(""))
        .put(
            "ok-status",
            settings.okStatuses().stream().map(String::valueOf).collect(Collectors.joining(",")))
        .putLines("environment", variables(settings).stream())
        .putLines("with", settings.with().stream().map(CommandFields::path))
        .putLines("companions", settings.companions().texts().stream());
  }

  /// The cut that applies if the user chooses one result. A command that had a result for each file
  /// gets the form's default, because the user hasn't chosen how to split it.
  private static Cut combinedCut(Executable command) {
    return command.settings().each() && !command.settings().rows() ? Cut.EXACT : command.cut();
  }

  /// Returns the value that represents a stored software environment in the form's list box.
  static String environmentChoice(ObjectRef environment) {
    return Url.encode(environment.bucket() + "/" + environment.key());
  }

  /// Returns `original` with the user's changes applied.
  ///
  /// @param resultPerFile whether each input file gets its own result. If so, the form hides the
  ///   fields for splitting the input. Otherwise it hides the field for companion files (files that
  ///   accompany an input, such as its index)
  static Executable read(
      Form form, FieldValues fields, Executable original, boolean resultPerFile) {
    if (form.text("command").isBlank()) {
      throw Form.invalid("command", "Enter a command");
    }
    String command = fields.read(form, "command", original.command(), text -> text);
    Optional<String> reduce =
        fields.read(
            form,
            "reduce",
            original.reduce(),
            text -> Optional.of(text).filter(it -> !it.isBlank()));
    ProgramSettings common = settings(form, fields, original.settings());
    Cut cut = resultPerFile ? original.cut() : cut(form, fields, combinedCut(original));
    // With a result per file, read the companion files. Otherwise, read the two header options,
    // which belong to splitting the input, and clear the companion files.
    ProgramSettings settings =
        resultPerFile
            ? withCompanions(form, fields, common)
            : fields
                .read(form, "header-prefix", common, common::withHeaderPrefix)
                .withKeepHeader(form.checked("keep-header"))
                .withCompanions(CompanionRule.NONE);
    // `parseField` shows any validation error from the constructor at the field `command`. The form
    // can't change the files that are shipped with the command.
    Executable result =
        Form.parseField(
            "command",
            () ->
                new Executable(
                    command, cut, reduce, form.checked("files"), original.shipped(), settings));
    if (!result.equals(original)) {
      requireCompatibleOptions(result, /* isExact= */ !resultPerFile && cut.unit() == Unit.EXACT);
    }
    return result;
  }

  /// Reads the options that don't depend on whether each file gets its own result. Each step
  /// applies one field to the settings that the previous step returned.
  private static ProgramSettings settings(Form form, FieldValues fields, ProgramSettings original) {
    List<String> variables = fields.readLines(form, "environment", variables(original));
    ProgramSettings withVariables =
        Form.parseField("environment", () -> original.withVariables(variables));
    ProgramSettings withStatuses =
        fields.read(
            form,
            "ok-status",
            withVariables,
            text -> withVariables.withOkStatuses(Optional.of(text).filter(it -> !it.isBlank())));
    return fields
        .read(form, "key-separator", withStatuses, withStatuses::withKeySeparator)
        .withAsFile(form.checked("as-file"))
        .withKeepBraces(form.checked("keep-braces"))
        .withByKey(form.checked("by-key"))
        .withFiles(
            fields.readLines(
                form, "with", original.with(), CommandFields::path, CommandFields::withFiles))
        .withEnvironmentArchive(
            fields.read(
                form,
                "software",
                original.environmentArchive(),
                text ->
                    Optional.of(Form.decode(text))
                        .filter(it -> !it.isEmpty())
                        .map(it -> Location.parse(it).ref())));
  }

  private static ProgramSettings withCompanions(
      Form form, FieldValues fields, ProgramSettings settings) {
    List<String> patterns = fields.readLines(form, "companions", settings.companions().texts());
    return settings.withCompanions(
        Form.parseField("companions", () -> CompanionRule.parse(patterns)));
  }

  /// @param isExact whether the form asks for the result of one run, which a header option in
  ///   `command` would override
  private static void requireCompatibleOptions(Executable command, boolean isExact) {
    ProgramSettings settings = command.settings();
    if ((command.isUnsplitCommand() || (isExact && command.reduce().isEmpty()))
        && (command.cut().headerLines() > 0
            || !settings.headerPrefix().isEmpty()
            || settings.keepHeader())) {
      throw Form.invalid("split", "Choose how to split the input, or clear the header options");
    }
    if (settings.byKey() && command.reduce().isEmpty()) {
      throw Form.invalid("reduce", "Enter a reduce command, or clear “Reduce by key”");
    }
    if (!settings.keySeparator().isEmpty() && !settings.byKey()) {
      throw Form.invalid("key-separator", "Choose “Reduce by key”, or clear this field");
    }
    if (command.files() && command.reduce().isPresent()) {
      throw Form.invalid(
          "reduce",
          "A reduce command can’t read collected files. Clear this field, or “Collect files from the output folder”");
    }
  }

  private static Cut cut(Form form, FieldValues fields, Cut original) {
    int header = fields.read(form, "header", original.headerLines(), it -> lines("header", it));
    // If the way of splitting is unchanged, only the number of header lines can differ.
    if (!fields.changed(form, "split", "record")) {
      return new Cut(
          original.unit(),
          header,
          original.recordEnd(),
          original.recordStart(),
          original.recordLines());
    }
    String split = form.optional("split").orElse("exact");
    String record = form.text("record");
    // Reject the two mismatches: a “By record” choice with an empty `record` field, and any other
    // choice with a non-empty one.
    if (split.startsWith("record-") == record.isEmpty()) {
      throw Form.invalid(
          "record",
          record.isEmpty()
              ? "Enter the marker or the number of lines that defines a record"
              : "Choose a “By record” option under “Split input”, or clear this field");
    }
    return switch (split) {
      case "record-start" ->
          new Cut(Unit.RECORDS, header, /* recordEnd= */ "", record, /* recordLines= */ 0);
      case "record-end" -> new Cut(Unit.RECORDS, header, /* recordEnd= */ record);
      case "record-lines" ->
          new Cut(
              Unit.RECORDS,
              header,
              /* recordEnd= */ "",
              /* recordStart= */ "",
              lines("record", record));
      default ->
          Stream.of(Unit.values())
              .filter(unit -> unit.name().equalsIgnoreCase(split))
              .map(unit -> new Cut(unit, header, /* recordEnd= */ ""))
              .findFirst()
              .orElseThrow(() -> Form.invalid("split", "Choose an entry from the list"));
    };
  }

  /// Returns the value of the “Split input” list box that represents `cut`. The values that start
  /// with `record-` match the option names of `millrace run`.
  static String splitChoice(Cut cut) {
    if (cut.unit() != Unit.RECORDS) {
      return cut.unit().name().toLowerCase(Locale.ROOT);
    }
    return cut.recordLines() > 0
        ? "record-lines"
        : cut.recordStart().isEmpty() ? "record-end" : "record-start";
  }

  /// Parses a number of lines. A blank field means 0.
  private static int lines(String field, String typed) {
    if (!typed.strip().matches("\\d{0,9}")) {
      throw Form.invalid(field, "Enter a number of lines, such as 4");
    }
    return typed.isBlank() ? 0 : Integer.parseInt(typed.strip());
  }

  private static String count(int lines) {
    return lines == 0 ? "" : Integer.toString(lines);
  }

  private static List<String> variables(ProgramSettings settings) {
    return settings.environment().entrySet().stream()
        .map(it -> it.getKey() + "=" + it.getValue())
        .toList();
  }

  /// Formats an additional file or folder as a line of the field `with`.
  private static String path(WithFiles files) {
    return files.bucket() + "/" + files.path();
  }

  /// Parses a line of the field `with`, which has the form `BUCKET/PATH`.
  private static WithFiles withFiles(String typed) {
    Location place = Location.parse(typed);
    return new WithFiles(place.bucket(), place.path());
  }
}
