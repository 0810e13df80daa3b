package dev.millrace.console.jobs;

import dev.millrace.client.api.JobJson;
import dev.millrace.model.JobOptions;
import dev.millrace.model.JobSpec;
import dev.millrace.model.ObjectRef;
import dev.millrace.model.Program;
import dev.millrace.model.Program.Cut;
import dev.millrace.model.ProgramSettings;
import dev.millrace.model.TaskLimits;
import dev.millrace.model.WithFiles;
import dev.millrace.sql.Query;
import java.util.List;
import java.util.Optional;

/// The program and options of a job or a rule, without its inputs and output, as the console's
/// forms edit them. A program is either a shell command or an instruction (a built-in or plug-in
/// program). A rule runs a program automatically on the files in a folder.
public record JobSettings(Program program, JobOptions options) {
  /// The value that selects a shell command. No instruction can have this name.
  public static final String COMMAND = "--exec";

  /// The settings of an earlier job, changed to use the current versions of its additional files
  /// and its environment.
  static JobSettings of(JobSpec job) {
    ProgramSettings settings = job.program().settings();
    return new JobSettings(
        job.program()
            .with(
                settings
                    .withFiles(
                        settings.with().stream()
                            .map(it -> new WithFiles(it.bucket(), it.path()))
                            .toList())
                    .withEnvironmentArchive(
                        settings
                            .environmentArchive()
                            .map(it -> ObjectRef.current(it.bucket(), it.key())))),
        job.options().withOverwrite(Optional.empty()));
  }

  /// Parses the job in a rule's definition.
  static JobSettings ofRule(String json) {
    var job = JobJson.request(json);
    return new JobSettings(job.program(), job.options());
  }

  /// The defaults for a program. A command can't be empty, so it gets a placeholder. Its input
  /// isn't split, because most commands would then give one result for each piece.
  static JobSettings defaults(String choice) {
    Program program =
        choice.equals(COMMAND)
            ? new Program.Executable("cat", Cut.EXACT, Optional.empty(), false, List.of())
            : new Program.Instruction(choice, List.of());
    return new JobSettings(
        program, new JobOptions(defaultLimits(program), false, JobOptions.USUAL.priority()));
  }

  static TaskLimits defaultLimits(Program program) {
    return program.isQuery() ? Query.DEFAULT_LIMITS : TaskLimits.USUAL;
  }

  /// The entry in the form's list of programs.
  public String choice() {
    return program instanceof Program.Instruction instruction ? instruction.name() : COMMAND;
  }

  /// The defaults for another program, with the options that apply to every program kept.
  JobSettings switchedTo(String choice) {
    JobSettings other = defaults(choice);
    ProgramSettings kept =
        ProgramSettings.NONE
            .withUnpack(program.settings().unpack())
            .withOutputExtension(program.settings().outputExtension());
    return new JobSettings(
        other.program.with(kept),
        other.options.with(options.priority()).with(options.volunteers()));
  }

  /// Returns these settings, changed to produce one result per input file. In that mode, files are
  /// never split.
  JobSettings forEachFile() {
    ProgramSettings settings = program.settings();
    if (settings.each()) {
      return this;
    }
    ProgramSettings each =
        settings.withEach(true).withKeepHeader(false).withHeaderPrefix("").withCallGroup("");
    return new JobSettings(
        program instanceof Program.Executable it
            ? new Program.Executable(
                it.command(),
                new Cut(Cut.Unit.WHOLE, 0, ""),
                it.reduce(),
                it.files(),
                it.shipped(),
                each)
            : program.with(each),
        options);
  }

  /// Returns these settings, reduced to what a rule supports: one result per file, no table of
  /// parameters, and no options other than limits and priority.
  JobSettings forRule() {
    Program each = forEachFile().program;
    return new JobSettings(each, new JobOptions(options.limits(), false, options.priority()))
        .withoutRows();
  }

  /// Returns these settings for a job whose inputs are stored files instead of a table of
  /// parameters.
  JobSettings withoutRows() {
    return new JobSettings(program.with(program.settings().withRows(false)), options);
  }
}
