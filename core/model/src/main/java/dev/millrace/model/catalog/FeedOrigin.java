package dev.millrace.model.catalog;

import static java.nio.charset.StandardCharsets.UTF_8;

import dev.millrace.base.Bytes;
import java.util.List;
import java.util.Optional;
import java.util.function.Supplier;
import java.util.stream.Stream;

/// Identifies who is making a change to a file, for the change's entry in its bucket's log of
/// changes ([FeedEntry]). The origin is bound to the thread that serves a request.
///
/// To send the origin to the catalog, `attachTo` adds two record changes to the command. The first
/// writes the origin as a key-value record, and the second deletes that record again. The catalog
/// reads the origin from the command, and nothing is left stored.
///
/// @param principal the name of the account that makes the change, or empty if unknown
/// @param address the client's network address
/// @param creation the type to report for a new version, such as `COPIED` or `POSTED`. If it is
///   absent, the version is reported as an ordinary or a multipart upload
public record FeedOrigin(String principal, String address, Optional<FeedEntry.Type> creation) {
  public static final FeedOrigin NONE = new FeedOrigin("", "", Optional.empty());

  private static final String KIND = "feed-origin";
  private static final String BALANCER_KIND = "job-origin";
  private static final ScopedValue<FeedOrigin> CURRENT = ScopedValue.newInstance();

  public static FeedOrigin current() {
    return CURRENT.orElse(NONE);
  }

  public FeedOrigin by(String name, String clientAddress) {
    return new FeedOrigin(name, clientAddress, creation);
  }

  public FeedOrigin as(FeedEntry.Type type) {
    return new FeedOrigin(principal, address, Optional.of(type));
  }

  /// Makes a change with this as the [#current] origin.
  public <T> T call(Supplier<T> change) {
    return ScopedValue.where(CURRENT, this).call(change::get);
  }

  /// Makes a change that has no result, with this as the [#current] origin.
  public void run(Runnable change) {
    ScopedValue.where(CURRENT, this).run(change);
  }

  /// Returns the command with this origin attached. The two kinds of command that can't be wrapped
  /// in `WithRecords` are returned unchanged.
  public <R> CatalogCommand<R> attachTo(CatalogCommand<R> command) {
    return attach(KIND, command);
  }

  /// Like [#attachTo], for a balancer (job scheduler). Masters, including those of earlier
  /// releases, let a balancer change only the records whose kind begins with `job`.
  public <R> CatalogCommand<R> attachAsBalancer(CatalogCommand<R> command) {
    return attach(BALANCER_KIND, command);
  }

  private <R> CatalogCommand<R> attach(String kind, CatalogCommand<R> command) {
    String text = String.join("\n", creation.map(Enum::name).orElse(""), address, principal);
    List<RecordChange> changes =
        List.of(
            RecordChange.put(kind, "", Bytes.copyOf(text.getBytes(UTF_8))),
            RecordChange.delete(kind, ""));
    return switch (command) {
      case CatalogCommand.ChangeRecords _, CatalogCommand.Fenced<R> _ -> command;
      case CatalogCommand.WithRecords<R> with ->
          new CatalogCommand.WithRecords<>(
              Stream.concat(changes.stream(), with.changes().stream()).toList(), with.command());
      default -> new CatalogCommand.WithRecords<>(changes, command);
    };
  }

  /// Returns the origin that is attached to a command, or otherwise one inferred from the command's
  /// type.
  public static FeedOrigin of(CatalogCommand<?> command) {
    return switch (command) {
      case CatalogCommand.WithRecords<?> with ->
          with.changes().stream()
              .filter(change -> change.kind().equals(KIND) || change.kind().equals(BALANCER_KIND))
              .flatMap(change -> change.value().stream())
              .findFirst()
              .map(of(with.command())::withAttached)
              .orElseGet(() -> of(with.command()));
      case IfReplaceable<?> guarded -> of(guarded.command());
      case CatalogCommand.IfCurrent<?> condition -> of(condition.command());
      case CatalogCommand.CopyVersion _, ObjectCommand.Move _, ObjectCommand.MoveFolder _ ->
          NONE.as(FeedEntry.Type.COPIED);
      case ObjectCommand.Put put when put.source().isPresent() -> NONE.as(FeedEntry.Type.COPIED);
      default -> NONE;
    };
  }

  /// Parses the three lines that `attachTo` wrote. If they have no creation type, the result keeps
  /// the type of this origin, which was inferred from the command.
  private FeedOrigin withAttached(Bytes value) {
    String[] lines = new String(value.toArray(), UTF_8).split("\n", 3);
    return new FeedOrigin(
        lines[2],
        lines[1],
        lines[0].isEmpty() ? creation : Optional.of(FeedEntry.Type.valueOf(lines[0])));
  }
}
