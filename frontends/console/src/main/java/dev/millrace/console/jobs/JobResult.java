package dev.millrace.console.jobs;

import dev.millrace.base.ErrorCode;
import dev.millrace.base.MillraceException;
import dev.millrace.client.operation.RetentionOperations;
import dev.millrace.client.operation.RetentionOperations.OfVersion;
import dev.millrace.client.operation.RetentionOperations.Why;
import dev.millrace.client.serve.ResultName;
import dev.millrace.console.files.Listing;
import dev.millrace.console.files.Preview;
import dev.millrace.console.frame.ConsoleRequest;
import dev.millrace.http.ErrorStatus;
import dev.millrace.model.JobInfo;
import dev.millrace.model.ObjectInfo;
import dev.millrace.model.ObjectRef;
import java.util.Optional;

/// The result of a job that produced a single file, as shown on the job's page.
///
/// @param name the file name to use for downloads
/// @param current false if the file has since been replaced, moved or deleted
/// @param kept explains how long the result is retained, and why
public record JobResult(ObjectInfo file, String name, boolean current, Why kept, Preview preview) {
  private static final int PREVIEW_BYTES = 4096;
  private static final int PREVIEW_LINES = 12;

  /// Finds the single result of a job. Returns empty when the job has no such result, when it is
  /// gone, or when the caller may not read it.
  static Optional<JobResult> of(ConsoleRequest request, JobInfo job) {
    if (job.output().isEmpty()) {
      return Optional.empty();
    }
    try {
      ObjectInfo file = request.files().stat(ref(job));
      return Optional.of(
          new JobResult(
              file,
              ResultName.of(request.jobs(), job.id()),
              Listing.newest(request.files(), file.bucket(), file.key().value(), false)
                  .filter(newest -> newest.version().equals(file.id()))
                  .isPresent(),
              request.call(
                  RetentionOperations.WHY, new OfVersion(file.bucket(), file.key(), job.output())),
              Preview.of(request.files(), file, PREVIEW_BYTES, PREVIEW_LINES)));
    } catch (MillraceException e) {
      int status = ErrorStatus.of(e.code());
      if (status == 403 || status == 404) {
        return Optional.empty();
      }
      throw e;
    }
  }

  static ObjectRef ref(JobInfo job) {
    if (job.output().isEmpty()) {
      throw new MillraceException(
          ErrorCode.NO_SUCH_KEY,
          "job " + job.id() + ": it has no file as its result: open its page");
    }
    return new ObjectRef(job.spec().outputBucket(), job.spec().outputKey(), job.output());
  }
}
