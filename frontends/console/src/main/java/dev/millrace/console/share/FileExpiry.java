package dev.millrace.console.share;

import static dev.millrace.base.MillraceException.invalid;

import dev.millrace.base.Failures;
import dev.millrace.client.operation.LinkOperations;
import dev.millrace.client.operation.LinkOperations.Link;
import dev.millrace.client.operation.RetentionOperations;
import dev.millrace.console.frame.ConsoleRequest;
import dev.millrace.model.KeyScope;
import dev.millrace.model.ObjectKey;
import java.time.Duration;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/// The end of a file that comes before the end of its link.
///
/// @param keepMillis until when the file can be kept: the link's end, or a year for one without
/// @param byLifecycle whether a lifecycle rule sets the date, which then can't be postponed
public record FileExpiry(Link link, long millis, long keepMillis, boolean byLifecycle) {
  private static final Comparator<RetentionOperations.Why> EARLIEST =
      Comparator.comparingLong(why -> why.keptUntilMillis().orElse(Long.MAX_VALUE));

  /// A link and a result that last for seven days each end moments apart.
  private static final Duration TOLERANCE = Duration.ofHours(1);

  /// A page asks about only this many files of a link to several.
  private static final int CHECKED_FILES = 20;

  /// Finds out when the first file of a link ends. Returns empty when its files outlast the link,
  /// and for a folder.
  public static Optional<FileExpiry> of(ConsoleRequest request, Link link) {
    if (link.state() != LinkOperations.State.ACTIVE) {
      return Optional.empty();
    }
    long keepMillis =
        link.expiresMillis()
            .orElse(request.clock().currentMillis() + Duration.ofDays(365).toMillis());
    return files(link)
        .limit(CHECKED_FILES)
        .flatMap(file -> earlyEnd(request, link, file).stream())
        .min(EARLIEST)
        .map(why ->
            new FileExpiry(
                link,
                why.keptUntilMillis().orElseThrow(),
                keepMillis,
                why.lifecycle().isPresent()));
  }

  private static Stream<RetentionOperations.OfVersion> files(Link link) {
    return (link.items().isEmpty()
            ? Stream.of(new LinkOperations.Item(link.bucket(), link.path(), link.version()))
            : link.items().stream())
        .filter(it -> !new KeyScope(it.bucket(), it.path()).folder())
        .map(it ->
            new RetentionOperations.OfVersion(it.bucket(), new ObjectKey(it.path()), it.version()));
  }

  private static Optional<RetentionOperations.Why> earlyEnd(
      ConsoleRequest request, Link link, RetentionOperations.OfVersion file) {
    // The call fails when the file was deleted a moment ago.
    return Failures.emptyOn(Failures.USER_ERRORS, () -> request.call(RetentionOperations.WHY, file))
        .filter(why ->
            why.keptUntilMillis().orElse(Long.MAX_VALUE)
                < link.expiresMillis().orElse(Long.MAX_VALUE) - TOLERANCE.toMillis());
  }

  /// Keeps the file of the link that a request names, and answers with a note in place of the
  /// offer.
  static void keep(ConsoleRequest request) {
    Link link =
        request.call(LinkOperations.GET_LINK, new LinkOperations.LinkId(request.path("id")));
    long untilMillis = of(request, link).map(FileExpiry::keepMillis).orElse(0L);
    List<RetentionOperations.Why> kept =
        files(link)
            .filter(file -> link.items().isEmpty() || earlyEnd(request, link, file).isPresent())
            .map(file ->
                request.call(
                    RetentionOperations.KEEP_VERSION,
                    new RetentionOperations.KeepVersion(
                        file.bucket(), file.key(), file.version(), untilMillis)))
            .toList();
    if (kept.isEmpty()) {
      throw invalid("None of these files expires before the link does. Reload the page");
    }
    request.fragment("share/kept", Collections.min(kept, EARLIEST));
  }
}
