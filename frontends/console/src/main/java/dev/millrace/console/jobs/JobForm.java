package dev.millrace.console.jobs;

import static dev.millrace.base.MillraceException.invalid;

import dev.millrace.base.Text;
import dev.millrace.client.Jobs;
import dev.millrace.client.Jobs.JobRequest;
import dev.millrace.client.Jobs.PrefixInput;
import dev.millrace.console.files.Folder;
import dev.millrace.console.files.Picker;
import dev.millrace.console.frame.ConsoleRequest;
import dev.millrace.console.frame.Form;
import dev.millrace.console.frame.Routes;
import dev.millrace.model.EachNames;
import dev.millrace.model.InstructionInfo;
import dev.millrace.model.JobOptions;
import dev.millrace.model.KeyPaths;
import dev.millrace.model.ObjectKey;
import dev.millrace.model.ObjectRef;
import dev.millrace.model.Overwrite;
import dev.millrace.model.Program;
import dev.millrace.model.Program.Cut.Unit;
import dev.millrace.model.ProgramSettings;
import dev.millrace.model.VolunteerUse;
import dev.millrace.model.WithFiles;
import dev.millrace.plugin.Option;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/// The form that starts a job. Its fields are made from the options that an instruction declares.
public final class JobForm {
  /// The choice of a shell command. No instruction can have this name.
  public static final String COMMAND = "--exec";

  /// The choice of a program.
  ///
  /// @param chosen absent for a shell command
  public record Choice(List<InstructionInfo> instructions, Optional<InstructionInfo> chosen) {}

  public record View(Choice program, Picker inputs, Picker output) {}

  private JobForm() {}

  public static void addTo(Routes routes) {
    routes.get("/jobs/new", request -> request.page("jobs/new", view(request)));
    routes.get(
        "/jobs/new/options",
        request ->
            request.fragment("jobs/options", choice(request, request.query().required("program"))));
    routes.post("/jobs", JobForm::submit);
  }

  /// The name of an option's field.
  public static String field(Option option) {
    return "option-" + option.name();
  }

  /// Whether a field is shown without unfolding the options.
  public static boolean isRequired(Option option) {
    return option.use() == Option.Use.REQUIRED
        || (option.use() == Option.Use.WORD && option.usual().isEmpty());
  }

  private static View view(ConsoleRequest request) {
    List<Location> inputs = request.query().all("input").stream().map(Location::parse).toList();
    List<String> paths = inputs.stream().map(Location::toString).toList();
    String usual = inputs.size() == 1 && !inputs.getFirst().isFolder() ? "compress" : "archive";
    Optional<Folder> near =
        Optional.of(KeyPaths.commonParent(paths.stream()))
            .filter(it -> !it.isEmpty())
            .map(Folder::parse);
    return new View(
        choice(request, request.query().optional("program").orElse(usual)),
        Picker.ofInputs(request, paths),
        Picker.ofFolder(request, near));
  }

  static Choice choice(ConsoleRequest request, String name) {
    Jobs jobs = request.jobs();
    return new Choice(
        offered(jobs),
        name.equals(COMMAND) ? Optional.empty() : Optional.of(jobs.instruction(name)));
  }

  private static void submit(ConsoleRequest request) {
    Form form = request.form();
    Jobs jobs = request.jobs();
    Program program = program(request);
    boolean makesFiles =
        switch (program) {
          case Program.Executable command -> command.files();
          case Program.Instruction named -> jobs.instruction(named.name()).files();
        };
    start(request, program, makesFiles || form.checked("each"));
  }

  /// The program that a form describes.
  static Program program(ConsoleRequest request) {
    Form form = request.form();
    String name = form.required("program");
    return name.equals(COMMAND)
        ? command(form)
        : new Program.Instruction(
            name, arguments(form, request.jobs().instruction(name)), settings(form));
  }

  /// The instructions to choose from. A query has a page of its own.
  static List<InstructionInfo> offered(Jobs jobs) {
    return jobs.instructions().stream().filter(info -> !info.name().equals(Program.SQL)).toList();
  }

  private static Program.Executable command(Form form) {
    String record = form.text("record");
    String split = form.optional("split").orElse("auto");
    if (form.checked("each") && !split.equals("auto") && !split.equals("whole")) {
      throw invalid(
          "Files aren’t split when each has its own result. Set “Split input” to “Automatically”");
    }
    Program.Cut cut =
        switch (form.checked("each") ? "whole" : split) {
          case "record-start" ->
              new Program.Cut(Unit.RECORDS, number(form, "header"), "", record, 0);
          case "record-end" -> new Program.Cut(Unit.RECORDS, number(form, "header"), record);
          case "record-lines" ->
              new Program.Cut(Unit.RECORDS, number(form, "header"), "", "", number(form, "record"));
          case String word -> new Program.Cut(unit(word, record), number(form, "header"), "");
        };
    // Browsers send line breaks as CRLF, and a shell takes the CR for a part of a word.
    return new Program.Executable(
        form.required("command").replace("\r\n", "\n"),
        cut,
        form.optional("reduce"),
        form.checked("files"),
        List.of(),
        settings(form)
            .withByKey(form.checked("by-key"))
            .withKeySeparator(form.text("key-separator"))
            .withKeepHeader(form.checked("keep-header"))
            .withAsFile(form.checked("as-file"))
            .withFiles(withFiles(form)));
  }

  private static List<WithFiles> withFiles(Form form) {
    return form.text("with")
        .lines()
        .filter(line -> !line.isBlank())
        .map(Location::parse)
        .map(place -> new WithFiles(place.bucket(), place.path()))
        .toList();
  }

  private static ProgramSettings settings(Form form) {
    return ProgramSettings.NONE
        .withEach(form.checked("each"))
        .withUnpack(form.checked("unpack"))
        .withOutputExtension(form.text("output-extension").strip())
        .withVariables(form.text("environment").lines().filter(line -> !line.isBlank()).toList())
        .withOkStatuses(form.optional("ok-status"));
  }

  private static Unit unit(String word, String record) {
    if (!record.isEmpty()) {
      throw invalid("Choose a “By record” option under “Split input”, or clear the record marker");
    }
    return Stream.of(Unit.values())
        .filter(unit -> unit.name().equalsIgnoreCase(word))
        .findFirst()
        .orElseThrow(() ->
            invalid(
                "split mode '" + Text.printable(word) + "': unknown: choose one from the list"));
  }

  /// Reads a number of lines from a field. An empty field means 0.
  private static int number(Form form, String field) {
    String text = form.optional(field).orElse("0").strip();
    if (!text.matches("\\d{1,9}")) {
      throw invalid(
          field
              + " '"
              + Text.printable(text)
              + "': not a number of lines: enter a number, such as 4");
    }
    return Integer.parseInt(text);
  }

  /// The arguments as a person would type them. A value can't be taken for an option.
  private static List<String> arguments(Form form, InstructionInfo instruction) {
    List<String> arguments = new ArrayList<>();
    List<String> words = new ArrayList<>();
    for (Option option : instruction.options()) {
      for (String value : values(form, option)) {
        if (option.use() == Option.Use.WORD) {
          words.add(value);
        } else {
          arguments.add(option.typed().getLast());
          if (!(option.value() instanceof Option.Value.Flag)) {
            arguments.add(value);
          }
        }
      }
    }
    if (words.stream().anyMatch(word -> word.startsWith("-"))) {
      arguments.add("--");
    }
    arguments.addAll(words);
    return arguments;
  }

  private static List<String> values(Form form, Option option) {
    String text = form.text(field(option));
    return (option.use() == Option.Use.REPEATED ? text.lines() : Stream.of(text))
        .filter(value -> !value.isEmpty())
        .toList();
  }

  private static void start(ConsoleRequest request, Program program, boolean makesFiles) {
    Form form = request.form();
    List<Location> inputs =
        Stream.concat(form.decoded("input").stream(), form.optional("path").stream())
            .map(Location::parse)
            .toList();
    if (inputs.isEmpty()) {
      throw invalid("Select at least one input file or folder");
    }
    List<ObjectRef> files = new ArrayList<>();
    List<String> labels = new ArrayList<>();
    List<PrefixInput> folders = new ArrayList<>();
    for (Location input : inputs) {
      if (input.isFolder()) {
        String head = Location.SCHEME + input.bucket() + "/";
        folders.add(new PrefixInput(files.size(), input.bucket(), input.path(), head));
      } else {
        files.add(input.ref());
        labels.add(
            program.settings().each()
                ? EachNames.label(input.path(), input.path())
                : Location.SCHEME + input);
      }
    }

    Optional<Location> output = JobOutput.of(request, program, inputs, makesFiles);
    Optional<Overwrite> confirmed =
        output.isPresent()
            ? JobOutput.confirm(request, output.get(), makesFiles)
            : Optional.of(Overwrite.ALWAYS);
    if (confirmed.isEmpty()) {
      return;
    }
    String page =
        JobOutput.submit(
            request,
            confirmed.get(),
            policy ->
                new JobRequest(
                    program,
                    files,
                    labels,
                    output.map(Location::bucket),
                    output.map(it -> new ObjectKey(it.path())),
                    JobOptions.USUAL
                        .with(form.checked("volunteers") ? VolunteerUse.SAMPLE : VolunteerUse.NONE)
                        .with(policy),
                    form.checked("fresh") ? JobRequest.Reuse.FRESH : JobRequest.Reuse.ALLOWED,
                    folders));
    if (form.checked("confirmed")) {
      request.done("Started the job.", page);
    } else {
      request.redirect(page);
    }
  }
}
