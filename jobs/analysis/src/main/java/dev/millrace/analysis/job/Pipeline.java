package dev.millrace.analysis.job;

import static java.nio.charset.StandardCharsets.UTF_8;

import dev.millrace.analysis.io.Json;
import dev.millrace.analysis.io.Output;
import dev.millrace.analysis.io.Recording;
import dev.millrace.analysis.layout.OtherFormats;
import dev.millrace.analysis.report.Findings;
import dev.millrace.analysis.report.Report;
import dev.millrace.analysis.script.ScriptRuns;
import dev.millrace.analysis.signal.HeaderAge;
import dev.millrace.analysis.signal.Signals;
import dev.millrace.analysis.table.TableAnalysis;
import dev.millrace.analysis.template.Template;
import dev.millrace.tables.AmbiguousFileException;
import dev.millrace.tables.FormatQuestion;
import dev.millrace.tables.UnreadableTableException;
import java.io.IOException;
import java.util.List;
import java.util.Optional;
import java.util.Set;

/// Analyses one patient monitor recording of any format: it runs the analysis for signal files or
/// for tables, then the user's script if there is one, and writes the report. Apart from the
/// script's results, the result files depend only on the recording and the template (the analysis
/// settings).
public final class Pipeline {
  private static final String REJECTS = "rejects.csv";

  private Pipeline() {}

  /// Writes the result to `output`. If the recording can't be analysed, the result contains only
  /// the report and the lists of rejected and changed rows.
  ///
  /// @throws IOException if temporary data can't be written
  public static Report run(
      Recording recording, Template baseTemplate, Output output, Optional<ScriptRuns> script)
      throws IOException {
    String file = recording.main().name();
    Template template = baseTemplate.forFile(file);
    var findings = new Findings();
    findings.setting(template.setting());
    findings.ignore(template::ignores);
    // Templates for children turn off NEWS2, an early warning score for adults. The report must
    // then not suggest another template, because all that it could suggest are for adults.
    if (!template.usesNews2()) {
      findings.proposeNoTemplate();
    }
    Report report;
    try {
      if (Signals.isMainFile(file)) {
        Signals.analyse(recording, template, output, findings);
        HeaderAge.mismatch(recording.main(), template)
            .ifPresent(text -> findings.obstacle("", text));
      } else {
        TableAnalysis.run(
            file,
            OtherFormats.openTable(recording.main(), template),
            template,
            output,
            findings,
            output::createStreamed);
      }
      if (script.isPresent()) {
        findings.script(script.get().run(findings.personNames()));
      }
      if (!template.keepsCleaned()) {
        output.files().remove(ScriptRuns.CLEANED);
      }
      report = findings.report(file, template.name(), Optional.empty(), List.of());
    } catch (UnreadableTableException | AmbiguousFileException e) {
      output.keepOnly(Set.of(REJECTS, "changes.csv"));
      List<FormatQuestion> questions =
          e instanceof AmbiguousFileException ambiguous ? ambiguous.questions() : List.of();
      report =
          findings.report(
              file, template.name(), Optional.of(String.valueOf(e.getMessage())), questions);
    }
    if (!output.files().containsKey(REJECTS)) {
      output.csv(REJECTS, "line", "reason", "text");
    }
    output.create(Report.FILE).write(Json.indented(report).getBytes(UTF_8));
    return report;
  }
}
