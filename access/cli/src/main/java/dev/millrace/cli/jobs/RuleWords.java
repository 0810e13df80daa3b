package dev.millrace.cli.jobs;

import dev.millrace.base.Text;
import dev.millrace.cli.command.Arguments;
import dev.millrace.cli.command.ObjectName;
import dev.millrace.cli.command.SelectionOptions;
import dev.millrace.cli.command.Session;
import dev.millrace.cli.command.SubWords;
import dev.millrace.cli.command.Syntax;
import dev.millrace.cli.command.UsageException;
import dev.millrace.client.api.JobJson;
import dev.millrace.client.operation.RuleOperations.RuleDefinition;
import dev.millrace.model.Priority;
import dev.millrace.model.Program;
import dev.millrace.model.ProgramSettings;
import java.util.List;
import java.util.Optional;
import java.util.function.Supplier;

/// Reads the definition of a rule from the arguments of `rules add`.
final class RuleWords {
  /// `add NAME INPUT` come before the program.
  private static final int PROGRAM = 3;

  private static final List<String> OF_ANALYSES = List.of("--template", "--answer", "--no-cleaned");

  private RuleWords() {}

  static Syntax define(Syntax syntax) {
    SelectionOptions.defineFilter(
            syntax.value("mr://BUCKET/PREFIX/", "The folder for the outputs", "-o", "--output"))
        .value(
            "low|normal|high",
            "How urgent the jobs of a program are (default: normal)",
            "--priority")
        .value("NAME|FILE", "The template for analyse (default: standard)", "--template")
        .values("SETTING=VALUE", "Change one setting of that template", "--answer")
        .flag("Let analyse leave cleaned.csv out", "--no-cleaned");
    ExecutableOptions.define(syntax);
    return syntax.unknownOptionsAreWordsAfter(PROGRAM + 1);
  }

  static RuleDefinition definition(
      Arguments arguments, Session session, Supplier<String> template) {
    ObjectName input = stored(arguments.word(2));
    ObjectName output =
        stored(
            arguments
                .value("-o")
                .orElseThrow(() ->
                    new UsageException("no folder for the outputs: add -o mr://BUCKET/PREFIX/")));
    List<String> program = arguments.words().subList(PROGRAM, arguments.words().size());
    var executable = new ExecutableOptions(arguments.implying(RunWords.EACH));
    if (program.isEmpty() != executable.given()) {
      throw new UsageException(
          "a rule needs one program: write analyse, a program that 'millrace run' lists, or --exec CMD");
    }
    if (!executable.given()) {
      executable.refuseWithoutCommand();
    }
    boolean analyses = !program.isEmpty() && program.getFirst().matches("analy[sz]e");
    for (String option :
        analyses
            ? List.of("--priority", ExecutableOptions.UNPACK, ExecutableOptions.MOST_OUTPUT)
            : OF_ANALYSES) {
      if (arguments.flag(option)) {
        throw new UsageException(option + " does not work with this program: leave it out");
      }
    }
    return new RuleDefinition(
        arguments.word(1),
        input.bucket(),
        input.path(),
        arguments.values(SelectionOptions.INCLUDE),
        arguments.values(SelectionOptions.EXCLUDE),
        output.bucket(),
        output.folder() ? output.path() : output.path() + "/",
        analyses ? Optional.of(template(program, template)) : Optional.empty(),
        analyses ? Optional.empty() : Optional.of(job(program, executable, arguments, session)));
  }

  private static ObjectName stored(String word) {
    if (!word.startsWith(ObjectName.SCHEME)) {
      throw new UsageException(
          "'"
              + Text.printable(word)
              + "': a rule works on stored folders: write mr://BUCKET/PREFIX/");
    }
    return ObjectName.parse(word);
  }

  private static String template(List<String> program, Supplier<String> template) {
    SubWords.count(program, 1, 1, "rules add NAME INPUT -o OUT analyse [--template T]");
    return template.get();
  }

  private static String job(
      List<String> words, ExecutableOptions executable, Arguments arguments, Session session) {
    Priority priority = arguments.value("--priority").map(Priority::parse).orElse(Priority.NORMAL);
    if (executable.given()) {
      var shipped = executable.shipped().stream().map(new ShippedUploads(session)::ship).toList();
      return JobJson.withoutFiles(executable.program(shipped), executable.options().with(priority));
    }
    var settings = ProgramSettings.NONE.withUnpack(arguments.flag(ExecutableOptions.UNPACK));
    return JobJson.withoutFiles(
        new Program.Instruction(words.getFirst(), words.subList(1, words.size()), settings),
        executable.ofInstruction(Optional.empty()).with(priority));
  }
}
