package dev.millrace.cli.backup;

import dev.millrace.base.ByteUnits;
import dev.millrace.cli.command.Arguments;
import dev.millrace.cli.command.ObjectName;
import dev.millrace.cli.command.Session;
import dev.millrace.cli.command.UsageException;
import dev.millrace.cli.show.Printable;
import dev.millrace.client.operation.BackupOperations.BackupReport;
import dev.millrace.client.operation.SnapshotFileOperations.Choices;
import dev.millrace.client.operation.SnapshotFileOperations.GetFiles;
import dev.millrace.client.operation.SnapshotFileOperations.OnDifference;
import java.util.List;
import java.util.Optional;
import java.util.StringJoiner;
import java.util.function.ToLongFunction;

/// Builds the request and prints the result of `backup get … -o mr://…`, which restores files
/// directly into the store.
final class StoreDestination {
  private static final List<String> STORE_ONLY_OPTIONS =
      List.of("--versions", "--conflicts", "--replace", "--dry-run");

  private StoreDestination() {}

  /// Returns whether `-o` is a location in the store. If it isn't, rejects the options that require
  /// one.
  static boolean isStoreOutput(Arguments arguments) {
    String output = arguments.value("--output").orElse("");
    if (output.startsWith(ObjectName.SCHEME)) {
      arguments.rejectIfPresent(
          List.of("--overwrite"), "%s is for a local folder: use --conflicts or --replace");
      return true;
    }
    if (output.startsWith("mr:")) {
      throw new UsageException(
          "-o '%s': use mr://BUCKET/PREFIX/ for the store, or begin a local path with ./"
              .formatted(Printable.of(output)));
    }
    arguments.rejectIfPresent(STORE_ONLY_OPTIONS, "%s works only with -o mr://BUCKET/PREFIX/");
    return false;
  }

  static GetFiles request(Arguments arguments, Optional<String> snapshot) {
    ObjectName from = ObjectName.parse(arguments.word(2));
    ObjectName to = ObjectName.parse(arguments.value("--output").orElseThrow());
    // Make the destination the same kind of name as the source. For a folder, `x` becomes `x/`. For
    // the file `a/b.txt`, `x/` becomes `x/b.txt`.
    String destinationSuffix =
        from.folder() == to.folder() ? "" : from.folder() ? "/" : from.lastName();
    // The second argument of `Choices` skips the files that have since moved to another name. That
    // applies to every `--conflicts` mode except `replace`.
    return new GetFiles(
        snapshot,
        from.bucket() + "/" + from.path(),
        List.of(),
        to.bucket() + "/" + to.path() + destinationSuffix,
        arguments.flag("--versions"),
        arguments.flag("--replace"),
        arguments.flag("--dry-run"),
        arguments
            .constant("--conflicts", OnDifference.values())
            .map(it -> new Choices(it, it != OnDifference.REPLACE)),
        /* cutoff= */ Optional.empty());
  }

  static void print(GetFiles request, BackupReport report, Session session) {
    if (report.snapshot().isEmpty()) {
      BackupText.reportFailures(report.failures(), session);
      return;
    }
    ToLongFunction<String> figure = name -> report.figures().getOrDefault(name, 0L);
    var text = new StringJoiner("; ");
    text.add(
        "%s%s (%s%s) from snapshot %s into %s%s"
            .formatted(
                request.dryRun() ? "would put " : "put ",
                Printable.count(figure.applyAsLong("files"), "file"),
                request.versions()
                    ? Printable.count(figure.applyAsLong("versions"), "version") + ", "
                    : "",
                ByteUnits.format(figure.applyAsLong("sizeBytes")),
                report.snapshot().get(),
                ObjectName.SCHEME,
                request.to()));
    for (String outcome : List.of("erased", "failed", "unchanged")) {
      long count = figure.applyAsLong(outcome + "Files");
      if (count > 0) {
        text.add(count + (outcome.equals("erased") ? " left out as " : " ") + outcome);
      }
    }
    BackupText.print(report, text.toString(), session);
  }
}
