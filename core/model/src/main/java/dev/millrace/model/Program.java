package dev.millrace.model;

import dev.millrace.base.ByteUnits;
import dev.millrace.base.MillraceException;
import java.util.List;
import java.util.Optional;

/// What a job runs.
public sealed interface Program {
  /// The name of the instruction that runs a query.
  String SQL = "sql";

  /// The name of the instruction that analyses a recording.
  String ANALYSIS = "recording";

  /// Ends the message of a query that has met a limit.
  String BEYOND_ONE_WORKER =
      "; a query runs on one worker, and Spark can use several: see docs/spark.md";

  /// The program as a person would type it, in one line.
  String displayName();

  ProgramSettings settings();

  default boolean isAnalysis() {
    return this instanceof Instruction named && named.name().equals(ANALYSIS);
  }

  /// Whether the program is an analysis with a user's own script. The script is its file of
  /// `--with`.
  default boolean runsScript() {
    return isAnalysis() && !settings().with().isEmpty();
  }

  /// Whether the program is a query, which needs no inputs.
  default boolean isQuery() {
    return this instanceof Instruction named && named.name().equals(SQL);
  }

  /// Whether the program is a [Step] of a pipeline.
  default boolean isStep() {
    return settings().step().isPresent();
  }

  /// Whether its tasks start processes, which need a sandbox, memory and cores.
  default boolean startsProcesses() {
    return this instanceof Executable || isQuery() || runsScript();
  }

  /// Returns a copy with other settings.
  Program with(ProgramSettings other);

  /// Whether the program uses anything that release 0.1 lacks. Such a program is sent and stored in
  /// a form that this release refuses, because it would ignore a field that it does not know.
  default boolean extended() {
    return !settings().equals(ProgramSettings.NONE);
  }

  /// The program with the default of release 0.1, which is lines, in place of [Cut.Unit#AUTO].
  default Program withoutAutoCut() {
    return this;
  }

  /// A program built into Millrace.
  ///
  /// @param arguments as typed; the instruction has checked them
  record Instruction(String name, List<String> arguments, ProgramSettings settings)
      implements Program {
    public Instruction {
      arguments = List.copyOf(arguments);
    }

    /// Makes an instruction with the default settings.
    public Instruction(String name, List<String> arguments) {
      this(name, arguments, ProgramSettings.NONE);
    }

    @Override
    public Instruction with(ProgramSettings other) {
      return new Instruction(name, arguments, other);
    }

    @Override
    public String displayName() {
      return name + spaced(arguments) + spaced(settings.words());
    }
  }

  /// A shell command that runs on each piece of the input. It reads standard input and writes
  /// standard output.
  ///
  /// @param command the text for the shell
  /// @param reduce a second command, which reads the output of the first for all pieces, in order
  /// @param files whether the answer consists of the files in its output folder, and not of its
  ///   standard output
  /// @param shipped files that the command can use
  record Executable(
      String command,
      Cut cut,
      Optional<String> reduce,
      boolean files,
      List<Shipped> shipped,
      ProgramSettings settings)
      implements Program {
    public Executable {
      shipped = List.copyOf(shipped);
      check("command", command);
      reduce.ifPresent(text -> check("reduce command", text));
    }

    /// Makes an executable with the default settings.
    public Executable(
        String command, Cut cut, Optional<String> reduce, boolean files, List<Shipped> shipped) {
      this(command, cut, reduce, files, shipped, ProgramSettings.NONE);
    }

    @Override
    public Executable with(ProgramSettings other) {
      return new Executable(command, cut, reduce, files, shipped, other);
    }

    /// Returns a copy with other shipped files.
    public Executable withShipped(List<Shipped> others) {
      return new Executable(command, cut, reduce, files, others, settings);
    }

    @Override
    public boolean extended() {
      return Program.super.extended()
          || cut.extended()
          || shipped.stream().anyMatch(Shipped::folder);
    }

    @Override
    public Program withoutAutoCut() {
      if (cut.unit() != Cut.Unit.AUTO) {
        return this;
      }
      Cut lines =
          new Cut(
              Cut.Unit.LINES,
              cut.headerLines(),
              cut.recordEnd(),
              cut.recordStart(),
              cut.recordLines());
      return new Executable(command, lines, reduce, files, shipped, settings);
    }

    private static void check(String what, String text) {
      if (text.isBlank() || text.indexOf('\0') >= 0) {
        throw MillraceException.invalid(
            "%s: %s: write a shell command"
                .formatted(what, text.isBlank() ? "empty" : "it has a NUL character"));
      }
    }

    @Override
    public String displayName() {
      if (isStep()) {
        String name = settings.step().orElseThrow().name();
        return (name.isEmpty() ? "step" : name) + ": " + command;
      }
      return "--exec '"
          + command
          + "'"
          + reduce.map(text -> " --reduce '" + text + "'").orElse("")
          + (files ? " --files" : "")
          + spaced(settings.words());
    }
  }

  /// How the input is cut for an executable.
  ///
  /// @param headerLines how many first lines of an input are repeated at the beginning of each of
  ///   its pieces; rows in CSV
  /// @param recordEnd the beginning of the last line of a record, or empty. Records need exactly
  ///   one of this and the next two, and other units none
  /// @param recordStart the beginning of the first line of a record, or empty
  /// @param recordLines the number of lines of each record, or 0
  record Cut(Unit unit, int headerLines, String recordEnd, String recordStart, int recordLines) {
    /// What is never cut.
    public enum Unit {
      BYTES,
      LINES,
      RECORDS,
      WHOLE,

      /// The records that a worker finds when it looks at each input.
      AUTO,
      CSV,
      FASTA,
      FASTQ
    }

    public static final Cut LINES = new Cut(Unit.LINES, 0, "");
    public static final Cut AUTO = new Cut(Unit.AUTO, 0, "");

    public Cut(Unit unit, int headerLines, String recordEnd) {
      this(unit, headerLines, recordEnd, "", 0);
    }

    /// Whether the cut uses anything that release 0.1 lacks.
    public boolean extended() {
      return switch (unit) {
        case BYTES, LINES, RECORDS, WHOLE -> !recordStart.isEmpty() || recordLines != 0;
        case AUTO, CSV, FASTA, FASTQ -> true;
      };
    }
  }

  /// A file or a folder that is shipped with an executable.
  ///
  /// @param name of the file for the program, without a folder
  /// @param content where it is stored, under its digest
  record Shipped(String name, ObjectRef content) {
    /// The most files of a folder.
    public static final int FOLDER_FILES = 20_000;

    /// The most bytes of a folder's files together.
    public static final long FOLDER_BYTES = 2 * ByteUnits.GIB;

    /// Whether the shipped path is a folder: then its name ends with `/`, and its content is a ZIP
    /// archive.
    public boolean folder() {
      return name.endsWith("/");
    }

    /// The name without the `/` of a folder.
    public String plainName() {
      return folder() ? name.substring(0, name.length() - 1) : name;
    }
  }

  private static String spaced(List<String> words) {
    return words.isEmpty() ? "" : " " + String.join(" ", words);
  }
}
