package dev.millrace.cli.files;

import dev.millrace.cli.command.Arguments;
import dev.millrace.cli.command.Command;
import dev.millrace.cli.command.ObjectName;
import dev.millrace.cli.command.Session;
import dev.millrace.cli.command.Syntax;
import dev.millrace.cli.show.JsonFields;
import dev.millrace.cli.show.JsonViews;
import dev.millrace.cli.show.Printable;
import dev.millrace.cli.show.Table;
import dev.millrace.client.operation.HistoryOperations;
import dev.millrace.model.DeleteMarker;
import dev.millrace.model.ObjectInfo;
import dev.millrace.model.VersionInfo;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Gatherers;
import java.util.stream.Stream;

/// Lists all versions of one object.
public final class VersionsCommand implements Command {
  @Override
  public void define(Syntax syntax) {
    syntax
        .flag(
            "Also show who uploaded or deleted each version, if the audit log recorded it",
            "--authors")
        .words("BUCKET/KEY", 1, 1, "The file whose versions you want to list");
  }

  @Override
  public void run(Arguments arguments, Session session) {
    ObjectName name = ObjectName.parse(arguments.word(0));
    Stream<VersionInfo> versions = session.files().streamVersions(name.bucket(), name.key());
    if (arguments.flag("--authors")) {
      session.list(
          versions
              .gather(Gatherers.windowFixed(HistoryOperations.BATCH))
              .flatMap(it -> withAuthors(it, session)),
          VersionWithAuthor::json,
          new Table("VERSION", "CREATED", ">SIZE", "ETAG", "AUTHOR").inBatches(),
          it ->
              Stream.concat(
                      cells(it.version, session).stream(),
                      Stream.of(it.author.orElse("not recorded")))
                  .toList());
    } else {
      session.list(
          versions,
          JsonViews::version,
          new Table("VERSION", "CREATED", ">SIZE", "ETAG").inBatches(),
          it -> cells(it, session));
    }
  }

  private static List<?> cells(VersionInfo version, Session session) {
    String created = session.time(version.createdMillis());
    return switch (version) {
      case ObjectInfo it ->
          List.of(it.id(), created, Printable.size(it.sizeBytes(), it.file()), it.etag());
      case DeleteMarker marker -> List.of(marker.id(), created, "deleted", "");
    };
  }

  private static Stream<VersionWithAuthor> withAuthors(
      List<VersionInfo> versions, Session session) {
    var request =
        new HistoryOperations.OfVersions(versions.stream().map(VersionInfo::ref).toList());
    Map<String, String> authors = session.call(HistoryOperations.AUTHORS, request).byVersion();
    return versions.stream()
        .map(it -> new VersionWithAuthor(it, Optional.ofNullable(authors.get(it.id().toString()))));
  }

  private record VersionWithAuthor(VersionInfo version, Optional<String> author) {
    JsonFields json() {
      return JsonViews.version(version).with("author", author);
    }
  }
}
