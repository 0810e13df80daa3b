package dev.millrace.cli.jobs;

import dev.millrace.base.ErrorCode;
import dev.millrace.base.MillraceException;
import dev.millrace.base.Text;
import dev.millrace.cli.command.Arguments;
import dev.millrace.cli.command.ObjectName;
import dev.millrace.cli.command.Session;
import dev.millrace.cli.show.ResultProvenance;
import dev.millrace.client.Explanation;
import dev.millrace.model.JobId;
import dev.millrace.model.ObjectInfo;

/// A stored file that is the result of a job, together with that job's ID.
record JobResultFile(ObjectInfo version, JobId job) {
  /// Looks up the result named on the command line.
  ///
  /// @throws MillraceException NO_SUCH_JOB if the file wasn't produced by a job
  static JobResultFile find(Arguments arguments, Session session) {
    ObjectName name = ObjectName.parse(arguments.word(0));
    ObjectInfo version = session.files().stat(name.ref(arguments.version()));
    if (version.producer().isEmpty()) {
      throw new MillraceException(
          ErrorCode.NO_SUCH_JOB,
          Text.printable(name.toString())
              + ": it is not the result of a job: specify a file that a job produced");
    }
    return new JobResultFile(version, version.producer().get());
  }

  /// Returns the job and the inputs that produced this result.
  ///
  /// @throws MillraceException NO_SUCH_JOB if the job's record was deleted
  Explanation explain(Session session, int maxInputs) {
    try {
      return ResultProvenance.explain(session.jobs(), version, maxInputs);
    } catch (MillraceException e) {
      throw e.code() == ErrorCode.NO_SUCH_JOB ? missingRecordError(e) : e;
    }
  }

  /// Returns the error for a missing job record, with the result's name in the message.
  MillraceException missingRecordError(MillraceException cause) {
    return new MillraceException(
        ErrorCode.NO_SUCH_JOB,
        "%s: the record of job %s, which produced it, was deleted or belongs to another user: run that job again"
            .formatted(Text.printable(version.bucket() + "/" + version.key()), job),
        cause);
  }
}
