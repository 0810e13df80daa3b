package dev.millrace.cli.buckets;

import dev.millrace.base.ByteUnits;
import dev.millrace.cli.command.Arguments;
import dev.millrace.cli.command.Command;
import dev.millrace.cli.command.QuotaArguments;
import dev.millrace.cli.command.Session;
import dev.millrace.cli.command.Syntax;
import dev.millrace.cli.show.Printable;
import dev.millrace.client.operation.QuotaOperations;
import dev.millrace.client.operation.QuotaOperations.BucketUsage;
import dev.millrace.client.operation.QuotaOperations.SetBucketQuota;
import dev.millrace.client.operation.RetentionOperations;
import dev.millrace.model.BucketName;

/// Shows or changes how much a bucket may hold.
public final class QuotaCommand implements Command {
  @Override
  public void define(Syntax syntax) {
    syntax
        .words("BUCKET", 1, 1, "The bucket")
        .value(
            "SIZE|none",
            "Limit the bucket's total size, including old versions and incomplete uploads",
            "--size")
        .value("N|none", "Limit the number of files, including old versions", "--files")
        .value(
            "AGE|all",
            "Abort the unfinished uploads that have received no data for this long, such as 2d",
            "--abort-uploads")
        .example("millrace quota lab --size 500GiB")
        .example("millrace quota lab --files none");
  }

  @Override
  public void run(Arguments arguments, Session session) {
    BucketName bucket = BucketArguments.bucket(arguments.word(0));
    var change =
        new SetBucketQuota(
            bucket,
            QuotaArguments.size(arguments, "--size"),
            QuotaArguments.count(arguments, "--files"));
    arguments
        .lifetimeMillis("--abort-uploads", "all")
        .ifPresent(millis -> abortUploads(bucket, millis, session));
    BucketUsage usage =
        change.limitBytes().isEmpty() && change.limitFiles().isEmpty()
            ? QuotaArguments.call(
                session, QuotaOperations.GET_BUCKET, new RetentionOperations.OfBucket(bucket))
            : QuotaArguments.call(session, QuotaOperations.SET_BUCKET, change);
    session.printResult(
        usage,
        String.join(
                "\n",
                "size                "
                    + QuotaArguments.formatUsage(usage.usedBytes(), usage.limitBytes()),
                "files               "
                    + usage.usedFiles()
                    + usage.limitFiles().map(limit -> " of " + limit).orElse(", no limit"),
                "old versions        "
                    + (usage.usedFiles() - usage.currentFiles())
                    + " of these, with "
                    + ByteUnits.format(
                        usage.usedBytes() - usage.currentBytes() - usage.uploadBytes()),
                "unfinished uploads  " + ByteUnits.format(usage.uploadBytes()))
            + usage
                .keptBytes()
                .filter(bytes -> bytes > 0)
                .map(bytes ->
                    "\nkept for retries    %s, in addition to the size: 'millrace du' lists the jobs"
                        .formatted(ByteUnits.format(bytes)))
                .orElse(""));
    if (usage.usedShare() > 1) {
      session.printNotice(
          "bucket '%s' is over its quota: existing files are kept, but new uploads will be refused"
              .formatted(bucket));
    }
  }

  private static void abortUploads(BucketName bucket, long idleMillis, Session session) {
    var aborted =
        session.call(
            QuotaOperations.ABORT_UPLOADS, new QuotaOperations.AbortUploads(bucket, idleMillis));
    session.printNotice(
        "aborted %s, which freed %s"
            .formatted(
                Printable.count(aborted.uploads(), "upload"),
                ByteUnits.format(aborted.sizeBytes())));
  }
}
