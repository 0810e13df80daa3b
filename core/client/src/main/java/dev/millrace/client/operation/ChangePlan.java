package dev.millrace.client.operation;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import dev.millrace.base.Text;
import java.util.ArrayList;
import java.util.EnumMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;

/// The consequences of a bulk change to files. Dialogs, dry runs and final reports all take their
/// wording from it.
///
/// A plan isn't stored, because it can cover millions of files. The dry run and the real run use
/// the same decision code instead.
///
/// @param items ordered by consequence
public record ChangePlan(List<Item> items) {
  /// What happens to a file, a link or a person.
  public enum Consequence {
    ADDED("Missing files that are restored"),
    REPLACED("Changed files that will be kept as earlier versions"),
    OVERWRITTEN("Files that differ, and are permanently replaced"),
    KEPT("Changed files that will be left as they are"),
    ADDED_BESIDE("Copies that are saved alongside the files that differ"),
    MOVED_SKIPPED("Files that have moved, and are not restored"),
    MOVED_COPIED("Moved files that will also be restored as a copy"),
    REMOVED("Files that will be moved to the trash"),
    DESTROYED("Deleted files that will be permanently removed"),
    DESTROYED_BENEATH(
        "Earlier versions that will be permanently removed (the current files are kept)"),
    HELD("Deleted files whose locked versions will be kept"),
    DENIED("Deleted files that will be kept because you don’t have permission to remove them"),
    OVERDUE("Current files that have expired, and that the bucket’s rules will delete immediately"),
    EXPIRES("Current files that the bucket’s rules will delete"),
    VERSIONS_OVERDUE(
        "Files with earlier versions that the bucket’s rules will permanently delete immediately"),
    VERSIONS_EXPIRE("Files with earlier versions that the bucket’s rules will permanently delete"),
    LOCKED("Files that are locked and can’t be moved, erased or permanently deleted"),
    GAINS("Links and people that gain access"),
    LOSES("Links that lose access");

    private final String heading;

    Consequence(String heading) {
      this.heading = heading;
    }

    /// Returns the heading for a list of the affected files, links or people.
    public String heading() {
      return heading;
    }

    /// Whether it is about links and people, and not about files.
    public boolean concernsAccess() {
      return this == GAINS || this == LOSES;
    }
  }

  /// The files, links or people that share one consequence.
  ///
  /// @param names the first few names, as printable text. A name may be followed by a detail in
  ///   parentheses
  public record Item(Consequence consequence, long count, List<String> names) {
    /// The heading, the count and the names, as one sentence.
    public String text() {
      return "%s (%s): %s%s."
          .formatted(
              consequence.heading,
              count,
              String.join(", ", names),
              count > names.size() ? " and " + (count - names.size()) + " more" : "");
    }
  }

  public long count(Consequence consequence) {
    return items.stream().filter(it -> it.consequence == consequence).mapToLong(Item::count).sum();
  }

  /// Returns every consequence other than restoring missing files. The user should see these before
  /// the change is made.
  public List<Item> warnings() {
    return items.stream().filter(it -> it.consequence != Consequence.ADDED).toList();
  }

  /// Builds a plan. It counts any number of files, but keeps only the first few names for each
  /// consequence. Thread-safe.
  public static final class Builder {
    /// The maximum total size of the names in one item, because a plan must fit in a backup task's
    /// record.
    private static final int NAME_BYTES = 3000;

    private static final class Tally {
      private final List<String> names = new ArrayList<>();
      private long count;
      private long bytes;
    }

    @GuardedBy("this")
    private final Map<Consequence, Tally> tallies = new EnumMap<>(Consequence.class);

    @GuardedBy("this")
    private final Set<Map.Entry<Consequence, String>> countedLinksAndPeople = new HashSet<>();

    /// Adds a name. A link or a person counts once, however many files concern it.
    public synchronized void add(Consequence consequence, String name) {
      if (consequence.concernsAccess()
          && !countedLinksAndPeople.add(Map.entry(consequence, name))) {
        return;
      }
      Tally tally = tallies.computeIfAbsent(consequence, _ -> new Tally());
      String text = Text.printable(name, NAME_BYTES);
      tally.count++;
      tally.bytes += text.getBytes(UTF_8).length;
      if (tally.names.isEmpty() || tally.bytes <= NAME_BYTES) {
        tally.names.add(text);
      }
    }

    public synchronized ChangePlan build() {
      return new ChangePlan(
          tallies.entrySet().stream()
              .map(it ->
                  new Item(it.getKey(), it.getValue().count, List.copyOf(it.getValue().names)))
              .toList());
    }
  }
}
