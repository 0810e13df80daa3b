package dev.millrace.recovery;

import dev.millrace.base.Id128;
import dev.millrace.base.IdSource;
import dev.millrace.catalog.Lineage;
import dev.millrace.model.ObjectKey;
import dev.millrace.model.VersionId;
import java.util.Locale;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/// The key of a backup copy of the catalog in the bucket `.catalog`. Numbers are padded with zeros,
/// so that keys sort numerically:
///
/// ```
/// life/LIFE-LOG/checkpoint/INDEX-MILLIS   the state after that log entry
/// life/LIFE-LOG/log/FIRST-LAST            the log entries in that range
/// ```
///
/// LIFE and LOG come from the [Lineage], which identifies one history of the log. LIFE is a
/// generation number, which increases with every restore, and LOG is the log's id. MILLIS is the
/// time at which the checkpoint was copied.
///
/// Older releases had no generation numbers. Their copies are called *unmarked*: they have neither
/// `life/LIFE-LOG/` nor `-MILLIS`, and count as generation 0, before all others. [UnmarkedCopies]
/// works out which of them belong to the same log.
sealed interface CopyName {
  /// The life number assigned to copies whose keys don't include one.
  long UNMARKED = 0;

  /// The name of a checkpoint, which holds the state after the entry at `index`.
  ///
  /// @param madeMillis the time at which it was copied
  record Checkpoint(Lineage lineage, long index, long madeMillis) implements CopyName {
    @Override
    public ObjectKey key() {
      return predatesLineages()
          ? new ObjectKey(String.format(Locale.ROOT, "checkpoint/%020d", index))
          : new ObjectKey(
              String.format(
                  Locale.ROOT, "%s/checkpoint/%020d-%016d", lifePrefix(), index, madeMillis));
    }

    @Override
    public long firstIndex() {
      return index;
    }

    @Override
    public long lastIndex() {
      return index;
    }

    @Override
    public CopyName withLineage(Lineage other) {
      return new Checkpoint(other, index, madeMillis);
    }
  }

  /// The name of a copy of the log entries in an inclusive range of indexes. Some of those indexes
  /// belong to Raft's own entries, which aren't copied.
  record Log(Lineage lineage, long firstIndex, long lastIndex) implements CopyName {
    @Override
    public ObjectKey key() {
      String range = String.format(Locale.ROOT, "log/%020d-%020d", firstIndex, lastIndex);
      return new ObjectKey(predatesLineages() ? range : lifePrefix() + "/" + range);
    }

    @Override
    public CopyName withLineage(Lineage other) {
      return new Log(other, firstIndex, lastIndex);
    }
  }

  Pattern MARKED = Pattern.compile("life/(\\d{10})-([0-9a-f]{32})/(.*)");
  Pattern CHECKPOINT = Pattern.compile("checkpoint/(\\d{20})(?:-(\\d{16}))?");
  Pattern LOG = Pattern.compile("log/(\\d{20})-(\\d{20})");

  ObjectKey key();

  Lineage lineage();

  long firstIndex();

  /// The last entry in the copy.
  long lastIndex();

  /// Returns this name with a different lineage.
  CopyName withLineage(Lineage other);

  default boolean predatesLineages() {
    return lineage().life() == UNMARKED;
  }

  default String lifePrefix() {
    return String.format(Locale.ROOT, "life/%010d-%s", lineage().life(), lineage().log());
  }

  /// Parses a key, and returns empty if it isn't the key of a catalog copy.
  ///
  /// @param version the object's version id, which provides the time for a checkpoint whose key has
  ///   none
  static Optional<CopyName> of(ObjectKey key, VersionId version) {
    Matcher marked = MARKED.matcher(key.value());
    boolean hasLineage = marked.matches();
    String name = hasLineage ? marked.group(3) : key.value();
    Lineage lineage =
        hasLineage
            ? new Lineage(Long.parseLong(marked.group(1)), Id128.parse(marked.group(2)))
            : new Lineage(UNMARKED, new Id128(0, 0));
    Matcher checkpoint = CHECKPOINT.matcher(name);
    // A checkpoint's key has either both the `life/` prefix and `-MILLIS` (group 2), or neither.
    if (checkpoint.matches() && hasLineage == (checkpoint.group(2) != null)) {
      long millis =
          hasLineage ? Long.parseLong(checkpoint.group(2)) : IdSource.millis(version.value());
      return Optional.of(new Checkpoint(lineage, Long.parseLong(checkpoint.group(1)), millis));
    }
    Matcher log = LOG.matcher(name);
    if (log.matches()) {
      return Optional.of(
          new Log(lineage, Long.parseLong(log.group(1)), Long.parseLong(log.group(2))));
    }
    return Optional.empty();
  }
}
