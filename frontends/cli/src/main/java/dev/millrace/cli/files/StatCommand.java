package dev.millrace.cli.files;

import dev.millrace.base.ByteUnits;
import dev.millrace.base.ErrorCode;
import dev.millrace.base.Failures;
import dev.millrace.base.Limits;
import dev.millrace.cli.buckets.PolicyArguments;
import dev.millrace.cli.command.Arguments;
import dev.millrace.cli.command.Command;
import dev.millrace.cli.command.ObjectName;
import dev.millrace.cli.command.Session;
import dev.millrace.cli.command.Syntax;
import dev.millrace.cli.show.JsonFields;
import dev.millrace.cli.show.JsonViews;
import dev.millrace.cli.show.Printable;
import dev.millrace.cli.show.ProvenanceViews;
import dev.millrace.cli.show.ResultProvenance;
import dev.millrace.client.Explanation;
import dev.millrace.client.operation.FileOperations;
import dev.millrace.model.FileAttributes;
import dev.millrace.model.ObjectInfo;
import java.util.Optional;

/// Shows the details of one object.
public final class StatCommand implements Command {
  @Override
  public void define(Syntax syntax) {
    syntax
        .value("VERSION", "Show this version instead of the current one", "--version")
        .words("BUCKET/KEY", 1, 1, "The file to show");
  }

  @Override
  public void run(Arguments arguments, Session session) {
    ObjectName name = ObjectName.parse(arguments.word(0));
    ObjectInfo found = session.files().stat(name.ref(arguments.version()));
    Optional<FileOperations.Popularity> popularity =
        arguments.version().isPresent() ? Optional.empty() : popularity(found, session);
    if (session.json()) {
      JsonFields fields =
          JsonViews.version(found)
              .with(
                  "provenance",
                  explain(found, session, Integer.MAX_VALUE).map(ProvenanceViews::toJson));
      fields.withOptional("requests", popularity.map(FileOperations.Popularity::requests));
      popularity.ifPresent(
          it -> fields.with("caches", it.caches().stream().map(JsonFields::of).toList()));
      session.printJson(fields);
      return;
    }
    session.field("object", found.bucket() + "/" + found.key());
    session.field(
        "size",
        found.sizeBytes() < ByteUnits.KIB
            ? found.sizeBytes() + " B"
            : ByteUnits.format(found.sizeBytes()) + " (" + found.sizeBytes() + " B)");
    session.field("version", found.id().toString());
    session.field("created", session.time(found.createdMillis()));
    printFileAttributes(found, session);
    session.field("etag", found.etag());
    // A very small file is stored in the catalog, so erasure coding doesn't apply to it.
    if (found.sizeBytes() > Limits.INLINE_BYTES) {
      PolicyArguments.erasureCodedBuckets(session).stream()
          .filter(bucket -> bucket.name().equals(found.bucket()))
          .forEach(bucket -> session.field("policy", PolicyArguments.describe(bucket.policy())));
    }
    found
        .shortfall()
        .ifPresent(shortfall -> session.field("stored", "with " + shortfall + " (at that time)"));
    popularity.ifPresent(counts -> {
      session.field("requests", counts.requests() + " by links, lately");
      counts
          .caches()
          .forEach(cache ->
              session.field("parts", ByteUnits.format(cache.bytes()) + " on " + cache.machine()));
    });
    printOrigin(found, session);
    found.metadata().forEach((header, value) -> session.field("metadata", header + "=" + value));
  }

  /// Returns how often the file has recently been requested through share links, and which machines
  /// cache parts of it. Only a cluster keeps these figures. A failure is ignored, because the other
  /// details are still worth showing.
  private static Optional<FileOperations.Popularity> popularity(ObjectInfo found, Session session) {
    if (!session.access().leadsToCluster(session.home())) {
      return Optional.empty();
    }
    return session
        .tryCall(FileOperations.COPIES, new FileOperations.OfFile(found.bucket(), found.key()))
        .flatMap(FileOperations.Copies::popularity);
  }

  private static void printFileAttributes(ObjectInfo found, Session session) {
    FileAttributes file = found.file();
    if (file.link()) {
      session.field("kind", "symbolic link (its bytes are the path that it points to)");
    }
    file.modified().ifPresent(time -> session.field("modified", session.time(time.toEpochMilli())));
    file.modeText().ifPresent(mode -> session.field("mode", mode));
    if (file.sparse()) {
      session.field("holes", "yes");
    }
  }

  private static void printOrigin(ObjectInfo found, Session session) {
    Optional<Explanation> explanation = explain(found, session, 0);
    if (explanation.isEmpty()) {
      found.producer().ifPresent(job -> session.field("job", job + ", whose record was deleted"));
      return;
    }
    Explanation from = explanation.get();
    ProvenanceViews.lines(from).forEach(session::field);
    session.field(
        "computed",
        ProvenanceViews.times(from.computed(), session.zone())
            + ", from "
            + Printable.count(from.inputCount(), "input"));
  }

  /// Explains which job and inputs produced an object. Returns empty if no job produced it, or if
  /// the job's record was deleted.
  private static Optional<Explanation> explain(ObjectInfo found, Session session, int maxInputs) {
    if (found.producer().isEmpty()) {
      return Optional.empty();
    }
    return Failures.emptyOn(
        ErrorCode.NO_SUCH_JOB, () -> ResultProvenance.explain(session.jobs(), found, maxInputs));
  }
}
