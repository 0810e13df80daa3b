package dev.millrace.client.operation;

import static dev.millrace.client.access.Permission.SIGNED_IN;

import dev.millrace.model.BucketName;
import dev.millrace.model.search.FileKind;
import java.util.List;
import java.util.Optional;

/// The operation that searches for files and folders by name. A search runs in *steps*, like pages:
/// each call searches part of the store, and returns a cursor for the next call.
public final class FindOperations {
  /// A request for one step of a search.
  ///
  /// @param words as in [dev.millrace.model.search.NameQuery]; absent to match all names
  /// @param in `BUCKET` or `BUCKET/PREFIX`; absent for everything that the caller may read, except
  ///   system buckets
  /// @param sinceMillis the earliest time of a file's current version. If this or `beforeMillis` is
  ///   given, matches without a time are omitted
  /// @param after [Found#next] of the previous step
  /// @param limit the step stops once it has at least this many matches. 0 means the maximum, 1,000
  /// @param deleted true to search the trash instead of the current files. The time of a match is
  ///   then the time of its deletion, and it has no size
  public record Find(
      Optional<String> words,
      Optional<String> in,
      Optional<FileKind> kind,
      Optional<Long> sinceMillis,
      Optional<Long> beforeMillis,
      Optional<String> after,
      int limit,
      Optional<Boolean> deleted) {

    /// Returns the request for another step of the same search, which starts at the cursor `from`
    /// and has the limit `most`.
    public Find step(Optional<String> from, int most) {
      return new Find(words, in, kind, sinceMillis, beforeMillis, from, most, deleted);
    }

    /// Whether a match passes the `kind`, `sinceMillis` and `beforeMillis` filters. An absent
    /// filter accepts everything. A match without a time, such as a folder, passes only if both
    /// time filters are absent.
    public boolean accepts(Match match) {
      return kind.orElse(match.kind()) == match.kind()
          && match
              .createdMillis()
              .map(time ->
                  time >= sinceMillis.orElse(time) && time < beforeMillis.orElse(Long.MAX_VALUE))
              .orElse(sinceMillis.isEmpty() && beforeMillis.isEmpty());
    }
  }

  /// A matching file or folder. A folder has no size or time.
  ///
  /// @param path a key, or a folder path that is empty or ends with `/`
  /// @param share the id of a colleague's share, if that is the only way the caller can read the
  ///   file
  /// @param symbolicLink present and true if the file is a symbolic link
  public record Match(
      BucketName bucket,
      String path,
      FileKind kind,
      Optional<Long> sizeBytes,
      Optional<Long> createdMillis,
      Optional<String> share,
      Optional<Boolean> symbolicLink) {

    /// Returns this match as a symbolic link if `link` is true.
    public Match withSymbolicLink(boolean link) {
      return link
          ? new Match(bucket, path, kind, sizeBytes, createdMillis, share, Optional.of(true))
          : this;
    }

    /// Creates a match for `place`, which has the form `BUCKET/PATH`.
    public static Match at(String place, Optional<Long> sizeBytes, Optional<Long> createdMillis) {
      String[] parts = place.split("/", 2);
      return new Match(
          new BucketName(parts[0]),
          parts[1],
          FileKind.of(place),
          sizeBytes,
          createdMillis,
          /* share= */ Optional.empty(),
          /* symbolicLink= */ Optional.empty());
    }

    /// Returns `BUCKET/PATH`.
    public String place() {
      return bucket + "/" + path;
    }
  }

  /// The matches of one step, ordered by bucket and key. A step may have no matches even though
  /// more steps follow.
  ///
  /// @param next the cursor for the next step, or absent when the search is complete
  public record Found(List<Match> matches, Optional<String> next) {}

  public static final Operation<Find, Found> FIND =
      Operation.of(
          "find",
          "GET /find",
          SIGNED_IN,
          Find.class,
          Found.class,
          "Searches by name for files and folders that the caller can read");

  private FindOperations() {}
}
