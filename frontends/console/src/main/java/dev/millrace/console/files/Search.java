package dev.millrace.console.files;

import static dev.millrace.base.MillraceException.invalid;

import dev.millrace.client.operation.FindOperations;
import dev.millrace.client.operation.FindOperations.Find;
import dev.millrace.client.operation.FindOperations.Found;
import dev.millrace.client.operation.FindOperations.Match;
import dev.millrace.console.frame.ConsoleRequest;
import dev.millrace.console.frame.Form;
import dev.millrace.console.frame.Url;
import dev.millrace.model.KeyPaths;
import dev.millrace.model.search.FileKind;
import java.time.DateTimeException;
import java.time.Duration;
import java.time.LocalDate;
import java.time.ZoneId;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.function.Consumer;

/// A file search in the console, with the parameters from its URL. Parameters that aren't given are
/// empty strings. The store searches in steps: each call covers some of the files, and returns
/// their matches and the position at which to continue.
///
/// @param words the words to look for in file names
/// @param in the path of the folder to search, or empty to search everywhere
/// @param near the path of the folder in which the user typed the search. It doesn't restrict the
///   search, but the page offers it as a choice for `in`
/// @param kind the type of file to find, such as `image`; see [FileKind]
/// @param from the earliest day on which a matching file was last changed, such as `2026-03-01`
/// @param to the latest such day
/// @param sort the order, as [Order#parse] reads it. If it is empty, matches are shown as they are
///   found
/// @param deleted whether to search the trash instead of the current files
public record Search(
    String words,
    String in,
    String near,
    String kind,
    String from,
    String to,
    String sort,
    boolean deleted) {
  /// The time limit for a search that must find every match, in order to sort or select them all.
  private static final Duration FULL_SEARCH_TIME_LIMIT = Duration.ofSeconds(20);

  /// A page of matches.
  ///
  /// @param complete whether the search has covered all files
  public record Page(List<Match> matches, boolean complete, Optional<ListingCursor> next) {}

  static Search of(Form query) {
    return new Search(
        query.text("find").strip(),
        query.text("in"),
        query.optional("near").map(path -> Folder.parse(path).path()).orElse(""),
        query.text("kind"),
        query.text("from"),
        query.text("to"),
        query.text("sort"),
        !query.text("trash").isEmpty());
  }

  Search within(Folder folder) {
    return new Search(words, folder.path(), folder.path(), kind, from, to, sort, deleted);
  }

  /// Returns the same search, switched from the current files to the trash or vice versa.
  public Search opposite() {
    return new Search(words, in, near, kind, from, to, sort, !deleted);
  }

  /// Returns the URL of the search, or of an action on it.
  ///
  /// @param action a path suffix such as `/all`, or an empty string for the search itself
  public String url(String action) {
    return Url.of(
        "/find" + action,
        "find",
        words,
        "in",
        in,
        "near",
        near,
        "kind",
        kind,
        "from",
        from,
        "to",
        to,
        "sort",
        sort,
        "trash",
        deleted ? "1" : "");
  }

  /// Returns a page of matches. An unsorted search takes a single step, but a sorted one must look
  /// at all matches.
  Page read(ConsoleRequest request, ListingCursor cursor, int maxMatches) {
    if (!sort.isEmpty()) {
      return sorted(request, Math.clamp(cursor.skipped(), 0, Listing.SORTED_ENTRIES));
    }
    Found found =
        request.call(
            FindOperations.FIND, toApiRequest(request).step(nonEmpty(cursor.after()), maxMatches));
    return new Page(
        found.matches(), found.next().isEmpty(), found.next().map(ListingCursor::afterKey));
  }

  /// Returns a sorted page. To bound memory, it keeps only the matches up to the end of the page,
  /// plus one to detect whether more follow.
  private Page sorted(ConsoleRequest request, int skipped) {
    int end = skipped + Listing.PAGE_ENTRIES;
    Order order = Order.parse(sort);
    // The matches that sort first so far, each with the values by which it is sorted.
    List<Map.Entry<Order.Key, Match>> best = new ArrayList<>();
    boolean complete =
        forEachBatch(
            request,
            matches -> {
              matches.forEach(it ->
                  best.add(
                      Map.entry(
                          new Order.Key(
                              KeyPaths.name(it.place()),
                              it.sizeBytes().orElse(0L),
                              it.createdMillis().orElse(0L)),
                          it)));
              best.sort(Map.Entry.comparingByKey(order.comparator()));
              best.subList(Math.min(end + 1, best.size()), best.size()).clear();
            });
    // Only the first `SORTED_ENTRIES` matches can be paged through.
    return new Page(
        best.stream().limit(end).skip(skipped).map(Map.Entry::getValue).toList(),
        complete,
        best.size() > end && end < Listing.SORTED_ENTRIES
            ? Optional.of(new ListingCursor("", end))
            : Optional.empty());
  }

  /// Passes each step's matches to `action`, and returns whether the search finished in time.
  boolean forEachBatch(ConsoleRequest request, Consumer<List<Match>> action) {
    return forEachBatch(request, FULL_SEARCH_TIME_LIMIT, action);
  }

  /// Passes the matches to `action`, but starts no further step after `timeLimit`.
  boolean forEachBatch(ConsoleRequest request, Duration timeLimit, Consumer<List<Match>> action) {
    long startNanos = request.clock().nanoTime();
    Optional<String> after = Optional.empty();
    do {
      // A limit of 0 asks for the largest step that the store allows.
      Found found = request.call(FindOperations.FIND, toApiRequest(request).step(after, 0));
      action.accept(found.matches());
      after = found.next();
    } while (after.isPresent() && request.clock().nanoTime() - startNanos < timeLimit.toNanos());
    return after.isEmpty();
  }

  private Find toApiRequest(ConsoleRequest request) {
    ZoneId zone = request.formats().zone();
    try {
      return new Find(
          nonEmpty(words),
          nonEmpty(in),
          nonEmpty(kind).map(it -> FileKind.valueOf(it.toUpperCase(Locale.ROOT))),
          nonEmpty(from).map(day -> startMillis(LocalDate.parse(day), zone)),
          nonEmpty(to).map(day -> startMillis(LocalDate.parse(day).plusDays(1), zone)),
          /* after= */ Optional.empty(),
          /* limit= */ 0,
          Optional.of(deleted));
    } catch (IllegalArgumentException | DateTimeException | ArithmeticException e) {
      throw invalid("The file type or a date is not valid. Check the search filters", e);
    }
  }

  private static long startMillis(LocalDate day, ZoneId zone) {
    return day.atStartOfDay(zone).toInstant().toEpochMilli();
  }

  private static Optional<String> nonEmpty(String text) {
    return Optional.of(text).filter(it -> !it.isEmpty());
  }
}
