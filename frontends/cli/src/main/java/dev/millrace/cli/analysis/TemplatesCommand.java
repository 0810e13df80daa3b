package dev.millrace.cli.analysis;

import dev.millrace.analysis.io.Json;
import dev.millrace.analysis.layout.Layout;
import dev.millrace.analysis.layout.TemplateProposal;
import dev.millrace.analysis.run.Recordings;
import dev.millrace.analysis.run.Templates;
import dev.millrace.analysis.template.BuiltIn;
import dev.millrace.analysis.template.Template;
import dev.millrace.base.ErrorCode;
import dev.millrace.base.MillraceException;
import dev.millrace.cli.command.Arguments;
import dev.millrace.cli.command.Command;
import dev.millrace.cli.command.Session;
import dev.millrace.cli.command.Syntax;
import dev.millrace.cli.show.Printable;
import dev.millrace.cli.show.Table;
import dev.millrace.local.SymlinkMode;
import dev.millrace.tables.UnreadableTableException;
import java.util.List;
import java.util.Map;

/// Implements `millrace templates`, which proposes, adds, lists, shows and removes analysis
/// templates. A template holds the settings for reading and analysing a patient recording.
public final class TemplatesCommand implements Command {
  @Override
  public void define(Syntax syntax) {
    syntax.actions(
        "ls", "propose FILE --template --answer --name", "add FILE --name", "show NAME", "rm NAME");
    AnalysisArguments.defineTemplate(syntax)
        .value("NAME", "propose, add: the name of the new template", "--name")
        .actionWords("")
        .example("millrace templates propose bed-1.csv --name ward")
        .example("millrace templates add ward.json");
  }

  @Override
  public void run(Arguments arguments, Session session) {
    switch (arguments.action()) {
      case "propose" -> propose(arguments, session);
      case "add" -> {
        Template read =
            AnalysisArguments.resolveSoftwareEnvironment(
                AnalysisArguments.read(arguments.word(1), session), session);
        var added =
            new Templates(session.millrace())
                .add(read.withAnswer("name", arguments.value("--name").orElse(read.name())));
        session.printResult(
            added, "added template " + added.name() + ", revision " + added.revision());
      }
      case "show" -> print(new Templates(session.millrace()).get(arguments.word(1)), session);
      case "rm" -> {
        new Templates(session.millrace()).remove(arguments.word(1));
        session.printResult(
            Map.of("removed", arguments.word(1)), "removed template " + arguments.word(1));
      }
      default ->
          session.list(
              new Templates(session.millrace()).list(),
              new Table("NAME", "SCOPE", ">REVISION"),
              one ->
                  List.of(
                      one.name(), Printable.word(one.scope()).replace('_', '-'), one.revision()));
    }
  }

  /// Prints a template with the settings detected from a recording. Settings that couldn't be
  /// detected are omitted and reported as questions, and the exit status is then 1.
  private static void propose(Arguments arguments, Session session) {
    Template given = AnalysisArguments.template(arguments, session, BuiltIn.STANDARD);
    Recordings.Found recording =
        AnalysisArguments.recordings(List.of(arguments.word(1)), SymlinkMode.FOLLOW, session)
            .list()
            .getFirst();
    try {
      TemplateProposal proposal = recording.propose(given, Layout.Depth.COMPLETE);
      print(
          proposal.template().withAnswer("name", arguments.value("--name").orElse("proposed")),
          session);
      AnalysisArguments.reportQuestions(recording, proposal.questions(), true, session);
    } catch (UnreadableTableException e) {
      throw new MillraceException(ErrorCode.BAD_INPUT, String.valueOf(e.getMessage()), e);
    }
  }

  private static void print(Template template, Session session) {
    Json.indented(template).lines().forEach(session::line);
  }
}
