package dev.millrace.cli.buckets;

import dev.millrace.base.Clock;
import dev.millrace.base.ErrorCode;
import dev.millrace.base.IdSource;
import dev.millrace.base.MillraceException;
import dev.millrace.base.Text;
import dev.millrace.cli.command.Arguments;
import dev.millrace.cli.command.Command;
import dev.millrace.cli.command.Parallel;
import dev.millrace.cli.command.Session;
import dev.millrace.cli.command.Syntax;
import dev.millrace.cli.command.UsageException;
import dev.millrace.client.Millrace;
import dev.millrace.client.operation.ImportOperations;
import dev.millrace.client.operation.ImportOperations.TargetBucket;
import dev.millrace.model.BucketName;
import dev.millrace.s3.imports.KeyImport;
import dev.millrace.s3.imports.SourceAccess;
import dev.millrace.s3.imports.SourceAddress;
import dev.millrace.s3.imports.SourceListing;
import dev.millrace.s3.imports.SourceServer;
import java.security.SecureRandom;
import java.util.List;
import java.util.Optional;

/// Copies buckets from another S3 server.
public final class ImportCommand implements Command {
  @Override
  public void define(Syntax syntax) {
    syntax
        .value("BUCKET", "Store in this bucket (default: the name at the source)", "--to")
        .flag("Only count what would be imported", "-n", "--dry-run")
        .flag("Verify by reading twice, for a server whose ETags are not MD5s", "--ignore-etags")
        .words(
            "s3 URL",
            2,
            2,
            "http[s]://HOST[:PORT] for all buckets, and after it /BUCKET or /BUCKET/PREFIX for less."
                + " The key is in AWS_ACCESS_KEY_ID and AWS_SECRET_ACCESS_KEY. Versions, delete"
                + " markers, metadata, content headers and tags are copied. Run it again to"
                + " continue, or to copy what is new")
        .example("millrace import s3 http://minio:9000")
        .example("millrace import s3 http://minio:9000/photos/2024/ --to archive");
  }

  @Override
  public void run(Arguments arguments, Session session) {
    SourceAddress address = address(arguments);
    Optional<BucketName> to = arguments.value("--to").map(BucketName::new);
    if (to.isPresent() && address.bucket().isEmpty()) {
      throw new UsageException("--to needs one bucket as the source: write URL/BUCKET");
    }
    var options =
        new KeyImport.Options(arguments.flag("--dry-run"), arguments.flag("--ignore-etags"));
    var access = SourceAccess.of(address, session.terminal().surroundings()::variable);
    var server = new SourceServer(address.server(), access, Clock.system(), session.stop()::pause);
    List<String> buckets = address.bucket().map(List::of).orElseGet(() -> all(server, address));
    try (ImportReport report = new ImportReport(session, options.dryRun())) {
      for (String bucket : buckets) {
        report.attempt(
            bucket,
            () -> {
              var listing =
                  new SourceListing(server, bucket, address.prefix(), server.versioned(bucket));
              copy(listing, to.orElseGet(() -> sameName(bucket)), options, session, report);
            });
      }
      report.print();
    }
  }

  private static SourceAddress address(Arguments arguments) {
    if (!arguments.word(0).equals("s3")) {
      throw new UsageException("the only kind of source is s3: write 'import s3 URL'");
    }
    Syntax.requireText("URL", arguments.word(1));
    try {
      return SourceAddress.parse(arguments.word(1));
    } catch (MillraceException e) {
      throw new UsageException(String.valueOf(e.getMessage()));
    }
  }

  private static List<String> all(SourceServer server, SourceAddress address) {
    try {
      return server.buckets();
    } catch (MillraceException e) {
      throw new MillraceException(
          e.code(), "buckets of " + address.server() + ": " + e.getMessage(), e);
    }
  }

  private static BucketName sameName(String bucket) {
    try {
      return new BucketName(bucket);
    } catch (MillraceException e) {
      throw new MillraceException(
          e.code(), "not a valid name in Millrace: import this bucket alone, with --to", e);
    }
  }

  private static void copy(
      SourceListing listing,
      BucketName bucket,
      KeyImport.Options options,
      Session session,
      ImportReport report) {
    Millrace target = session.millrace();
    if (!options.dryRun()) {
      prepare(target, new TargetBucket(bucket, listing.versioned()));
    }
    report.begin(bucket);
    IdSource ids = new IdSource(Clock.system(), new SecureRandom());
    KeyImport keys = new KeyImport(listing, target, bucket, ids, options, report);
    try (Parallel parallel = new Parallel(session.stop())) {
      try {
        listing.forEachKey(source ->
            parallel.start(
                source.largestBytes(),
                () -> {
                  try (source) {
                    report.attempt(listing.bucket() + "/" + source.key(), () -> keys.run(source));
                  }
                }));
      } finally {
        // The failure of a transfer also stops the listing, and is the one to report.
        parallel.finish();
      }
    }
  }

  private static void prepare(Millrace target, TargetBucket wanted) {
    boolean versioned = target.call(ImportOperations.PREPARE, wanted).versioned();
    if (wanted.versioned() && !versioned) {
      throw new MillraceException(
          ErrorCode.PRECONDITION_FAILED,
          "it has versions, and the bucket '"
              + Text.printable(wanted.bucket().value())
              + "' of Millrace keeps none: enable versioning there, or choose another with --to");
    }
  }
}
