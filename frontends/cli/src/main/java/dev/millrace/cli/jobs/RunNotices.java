package dev.millrace.cli.jobs;

import dev.millrace.cli.command.Session;
import dev.millrace.client.Jobs.JobRequest;
import dev.millrace.model.JobInfo;
import dev.millrace.model.JobProgress;
import dev.millrace.model.Program;
import dev.millrace.model.Provenance;
import java.util.List;

/// Prints the notices with which `run` explains on standard error how a result was produced.
final class RunNotices {
  private RunNotices() {}

  /// Prints the notices for a job that has just been submitted, such as the reuse of an earlier
  /// result.
  ///
  /// @param submittedProgram the program as it was submitted
  static void printAtStart(Program submittedProgram, JobInfo job, Session session) {
    job.reusedFrom()
        .ifPresent(from ->
            session.printNotice(
                "reused the result of job " + from + ": use --fresh to recompute it"));
    job.provenance()
        .flatMap(Provenance::tookFrom)
        .ifPresent(from ->
            session.printNotice(
                "reused the results of job %s for unchanged inputs: use --fresh to recompute them"
                    .formatted(from)));
    // A cluster that can't detect file formats yet replaces `--split auto` with splitting by lines.
    if (splitsAutomatically(submittedProgram) && !splitsAutomatically(job.spec().program())) {
      session.printNotice(
          "all inputs are split at line breaks until you run 'millrace upgrade finish': add --split whole if your data isn't line-based");
    }
  }

  /// Warns if `compress` joins several inputs into one stream, which is probably not what the user
  /// wanted.
  static void warnIfCompressJoinsInputs(JobRequest request, JobInfo job, Session session) {
    if (request.program() instanceof Program.Instruction program
        && program.name().equals("compress")
        && !program.settings().each()
        && (request.inputs().size() > 1
            || (!request.prefixes().isEmpty()
                && session.jobs().explain(job.id(), 1).inputCount() > 1))) {
      session.printNotice(
          "compress joins its inputs into one stream and discards their names: use 'run archive' to keep the files separate, or --each to compress them individually");
    }
  }

  /// Prints the job's notes that haven't been printed yet, such as how its inputs were split.
  static void printNewNotes(JobProgress job, List<String> printed, Session session) {
    job.notes().stream().filter(note -> !printed.contains(note)).forEach(session::printNotice);
  }

  private static boolean splitsAutomatically(Program program) {
    return !program.withoutAutoCut().equals(program);
  }
}
