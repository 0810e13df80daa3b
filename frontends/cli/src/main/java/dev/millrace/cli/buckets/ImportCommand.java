package dev.millrace.cli.buckets;

import dev.millrace.base.Clock;
import dev.millrace.base.IdSource;
import dev.millrace.base.MillraceException;
import dev.millrace.cli.accounts.MinioUsersImport;
import dev.millrace.cli.command.Arguments;
import dev.millrace.cli.command.Command;
import dev.millrace.cli.command.Session;
import dev.millrace.cli.command.Syntax;
import dev.millrace.cli.command.UsageException;
import dev.millrace.imports.BucketImport;
import dev.millrace.imports.ImportRun;
import dev.millrace.imports.RemovedBuckets;
import dev.millrace.model.BucketName;
import dev.millrace.s3client.S3Address;
import dev.millrace.s3client.S3Client;
import dev.millrace.s3client.ServerAccess;
import dev.millrace.sync.Parallel;
import java.security.SecureRandom;
import java.util.List;
import java.util.Optional;

/// `millrace import` copies buckets from another S3 server, or accounts from a MinIO export.
public final class ImportCommand implements Command {
  @Override
  public void define(Syntax syntax) {
    syntax
        .value("BUCKET", "Import into this bucket (default: the source bucket's name)", "--to")
        .flag("Count what would be imported without copying anything", "-n", "--dry-run")
        .flag(
            "Compare the source with the store and list the keys that differ, without copying anything",
            "--check")
        .flag(
            "Also delete previously imported versions that no longer exist at the source",
            "--mirror")
        .flag(
            "Verify each object by reading it twice. Use this if the server's ETags are not MD5 checksums",
            "--ignore-etags")
        .flag(
            "Succeed even if the access key may not read the files' older versions, tags or locks",
            "--skip-unreadable")
        .actions(
            "s3 URL --to --dry-run --skip-unreadable --ignore-etags --check --mirror",
            "minio-users FILE")
        .words(
            "s3 URL | minio-users FILE",
            2,
            2,
            "URL is http[s]://HOST[:PORT] to import all buckets. Append /BUCKET or /BUCKET/PREFIX to import less. Set the credentials in AWS_ACCESS_KEY_ID and AWS_SECRET_ACCESS_KEY. The import copies versions, delete markers, dates, version IDs, metadata, tags, locks and bucket settings, and then compares the result with the source. Run it again to resume or to copy new objects. FILE is an archive of users, groups, keys and policies created by 'mc admin cluster iam export'")
        .example("millrace import s3 http://minio:9000")
        .example("millrace import s3 http://minio:9000/photos/2024/ --to archive")
        .example("millrace import minio-users old-iam-info.zip");
  }

  @Override
  public void run(Arguments arguments, Session session) {
    if (arguments.action().equals("minio-users")) {
      MinioUsersImport.run(arguments, session);
      return;
    }
    Syntax.requireValidUtf8("URL", arguments.word(1));
    S3Address address = UsageException.parsing(() -> S3Address.parse(arguments.word(1)));
    Optional<BucketName> to = arguments.value("--to").map(BucketName::new);
    if (to.isPresent() && address.bucket().isEmpty()) {
      throw new UsageException("--to needs one bucket as the source: use URL/BUCKET");
    }
    ImportRun.Mode mode = mode(arguments);
    var access = ServerAccess.of(address, session::variable);
    var server = new S3Client(address.server(), access, Clock.system(), session.stop()::pause);
    List<String> buckets =
        address.bucket().map(List::of).orElseGet(() -> listSourceBuckets(server, address));
    try (ImportReport report =
        new ImportReport(session, mode, arguments.flag("--skip-unreadable"))) {
      var run =
          new ImportRun(
              session.millrace(),
              mode,
              arguments.flag("--mirror"),
              arguments.flag("--ignore-etags"),
              new IdSource(Clock.system(), new SecureRandom()),
              report);
      for (String bucket : buckets) {
        report.attempt(
            bucket,
            () -> {
              BucketName target = to.orElseGet(() -> asBucketName(bucket));
              var work =
                  new BucketImport(run, server, bucket, address.prefix(), target, workers(session));
              report.begin(target);
              work.run();
            });
      }
      if (address.bucket().isEmpty() && mode != ImportRun.Mode.DRY_RUN) {
        RemovedBuckets.report(run, server, buckets);
      }
      report.print();
    }
  }

  private static List<String> listSourceBuckets(S3Client server, S3Address address) {
    try {
      return server.buckets();
    } catch (MillraceException e) {
      throw new MillraceException(
          e.code(), "buckets of " + address.server() + ": " + e.getMessage(), e);
    }
  }

  private static BucketName asBucketName(String bucket) {
    try {
      return new BucketName(bucket);
    } catch (MillraceException e) {
      throw new MillraceException(
          e.code(),
          "not a valid name in Millrace: import this bucket separately, and rename it with --to",
          e);
    }
  }

  private static ImportRun.Mode mode(Arguments arguments) {
    if (!arguments.flag("--check")) {
      return arguments.flag("--dry-run") ? ImportRun.Mode.DRY_RUN : ImportRun.Mode.IMPORT;
    }
    if (arguments.flag("--dry-run") || arguments.flag("--mirror")) {
      throw new UsageException("--check only compares: omit --dry-run and --mirror");
    }
    return ImportRun.Mode.CHECK;
  }

  /// Returns the executor for a bucket's transfers. `producer` lists the source's keys, and submits
  /// each transfer to the callback that it is given, which runs them in parallel.
  private static BucketImport.Workers workers(Session session) {
    return producer -> {
      try (Parallel parallel = new Parallel(session.stop())) {
        try {
          producer.accept((work, sizeBytes) -> parallel.start(sizeBytes, work));
        } finally {
          // A failed transfer also aborts the listing. The transfer's failure is the one to report.
          parallel.finish();
        }
      }
    };
  }
}
