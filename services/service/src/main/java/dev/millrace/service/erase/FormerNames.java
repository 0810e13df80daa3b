package dev.millrace.service.erase;

import dev.millrace.model.KeyScope;
import dev.millrace.model.ObjectKey;
import dev.millrace.model.ObjectRef;
import dev.millrace.model.VersionId;
import dev.millrace.model.catalog.FormerName;
import dev.millrace.net.Catalog;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.Deque;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Predicate;
import java.util.stream.Stream;

/// Works out which versions belong to the target of an erasure when files have been moved. A path
/// alone can't decide this, because several files may have used it in turn. This class follows
/// version IDs through the catalog's [FormerName] records, so it works even if the versions no
/// longer exist. Not thread-safe.
///
/// For example, `ann/` is erased after these moves, each of which took a file's whole history:
///
/// ```
/// v1  inbox/scan → ann/scan
/// v2  inbox/scan → bob/scan   (a later file that reused the path)
/// v3  ann/note   → bob/note
/// ```
///
/// Only v1 belongs to the target ([#own]), and `inbox/scan` counts as its former name up to the
/// time of the first move. The other two are [#foreign]: v2 merely used the same path, and v3 was
/// moved out. A version that is moved into `ann/` after the cutoff time is foreign too.
final class FormerNames {
  /// A move that has brought some versions nearer to the target.
  ///
  /// @param whole whether its whole history went on to the target. `mv` takes only one version
  private record Hop(FormerName move, Set<VersionId> ids, boolean whole) {}

  private final Catalog catalog;
  private final Set<Hop> hops = new HashSet<>();

  /// The versions that were moved to the target, or within it, and are not foreign.
  private final Set<VersionId> own = new HashSet<>();

  /// The versions that have left the target or a former name of its files, or have come too late.
  private final Set<VersionId> foreign = new HashSet<>();

  /// The sources of `mv` that gave a file in the target a name outside.
  private final Set<VersionId> renamedAway = new HashSet<>();

  /// When another file last left each name in the target.
  private final Map<KeyScope, Long> vacatedMillis = new HashMap<>();

  /// When the history of a file in the target last left each of its former names.
  private final Map<KeyScope, Long> formerMillis = new HashMap<>();

  private final Set<KeyScope> lateNames = new HashSet<>();

  /// @param inside whether a name is in the target, and not excepted
  /// @param untilMillis what is moved into the target later does not belong to it
  FormerNames(Catalog catalog, KeyScope target, Predicate<KeyScope> inside, long untilMillis) {
    this.catalog = catalog;
    List<FormerName> moves = touching(target);
    for (FormerName move : moves) {
      boolean late = move.timeMillis() > untilMillis && !inside.test(move.from());
      if (!inside.test(move.to()) || late) {
        foreign.addAll(brought(move));
      } else if (!inside.test(move.from())) {
        brought(move).forEach(foreign::remove);
      }
      if (late) {
        lateNames.add(move.to());
      }
    }
    for (FormerName move : moves) {
      Set<VersionId> ids = new HashSet<>(brought(move));
      if (ids.removeIf(foreign::contains) && inside.test(move.from())) {
        vacatedMillis.put(move.from(), move.timeMillis());
        move.copy().ifPresent(_ -> renamedAway.addAll(move.versions()));
      }
      if (!ids.isEmpty() && inside.test(move.to()) && move.timeMillis() <= untilMillis) {
        followBack(new Hop(move, ids, true));
      }
    }
    formerMillis.keySet().removeIf(target::covers);
    formerMillis.keySet().stream()
        .flatMap(name -> touching(name).stream().filter(it -> it.whole() || it.from().equals(name)))
        .flatMap(move -> move.versions().stream())
        .filter(id -> !own.contains(id))
        .forEach(foreign::add);
  }

  /// Returns the moves from and to a scope, oldest first.
  private List<FormerName> touching(KeyScope scope) {
    return Stream.concat(
            FormerName.leaving(catalog::query, scope), FormerName.arriving(catalog::query, scope))
        .distinct()
        .sorted(Comparator.comparingLong(FormerName::sequence))
        .toList();
  }

  /// The versions that a move has put under its new name.
  static List<VersionId> brought(FormerName move) {
    return move.copy().map(List::of).orElse(move.versions());
  }

  private void followBack(Hop last) {
    Deque<Hop> open = new ArrayDeque<>(List.of(last));
    while (!open.isEmpty()) {
      Hop hop = open.pop();
      FormerName move = hop.move;
      if (!hops.add(hop)) {
        continue;
      }
      boolean whole = hop.whole && move.whole();
      if (whole) {
        move.versions().stream().filter(id -> !foreign.contains(id)).forEach(own::add);
        formerMillis.merge(move.from(), move.timeMillis(), Math::max);
      }
      Set<VersionId> before = whole || !move.whole() ? Set.copyOf(move.versions()) : hop.ids;
      earlier(catalog, move.from(), move.sequence())
          .forEach(it -> {
            Set<VersionId> ids = new HashSet<>(brought(it));
            ids.retainAll(before);
            if (!ids.isEmpty()) {
              open.push(new Hop(it, ids, whole));
            }
          });
    }
  }

  private static Stream<FormerName> earlier(Catalog catalog, KeyScope name, long sequence) {
    return FormerName.arriving(catalog::query, name)
        .filter(it -> it.to().equals(name) && it.sequence() < sequence);
  }

  /// The name under which a version was stored, from any that it has had.
  static KeyScope first(Catalog catalog, KeyScope name, VersionId id) {
    return upTo(catalog, name, id).getLast();
  }

  /// This name of a version, and then its earlier ones.
  static List<KeyScope> upTo(Catalog catalog, KeyScope name, VersionId id) {
    List<KeyScope> names = new ArrayList<>(List.of(name));
    for (long sequence = Long.MAX_VALUE; ; ) {
      Optional<FormerName> move =
          earlier(catalog, names.getLast(), sequence)
              .filter(it -> it.whole() && it.versions().contains(id))
              .reduce((_, later) -> later);
      if (move.isEmpty()) {
        return names;
      }
      names.add(move.get().from());
      sequence = move.get().sequence();
    }
  }

  /// The present name of the file that had a name at a time.
  static KeyScope present(Catalog catalog, KeyScope name, long millis) {
    return FormerName.leaving(catalog::query, name)
        .filter(move -> move.whole() && move.timeMillis() >= millis)
        .findFirst()
        .map(move -> present(catalog, move))
        .orElse(name);
  }

  /// The present name of what a move has brought.
  static KeyScope present(Catalog catalog, FormerName move) {
    var key = new ObjectKey(move.to().path());
    var newest = new ObjectRef(move.to().bucket(), key, Optional.of(brought(move).getFirst()));
    ObjectRef last = FormerName.present(catalog::query, newest);
    return KeyScope.of(last.bucket(), last.key());
  }

  /// The moves that have brought files to the target, newest first.
  List<FormerName> moves() {
    List<FormerName> moves = new ArrayList<>(hops.stream().map(Hop::move).distinct().toList());
    moves.sort(Comparator.comparingLong(FormerName::sequence).reversed());
    return moves;
  }

  Set<VersionId> own() {
    return own;
  }

  Set<VersionId> foreign() {
    return foreign;
  }

  Set<VersionId> renamedAway() {
    return renamedAway;
  }

  /// The former names, each with the time until which it was that of a file in the target.
  Map<KeyScope, Long> formerNames() {
    return formerMillis;
  }

  /// Whether the file that had a name at a time may have been moved to the target, or away from it.
  boolean movedSince(KeyScope name, long millis) {
    return Stream.of(vacatedMillis, formerMillis)
        .anyMatch(times -> times.getOrDefault(name, Long.MIN_VALUE) >= millis);
  }

  boolean anyMovedAway() {
    return !vacatedMillis.isEmpty();
  }

  boolean arrivedLate(KeyScope name) {
    return lateNames.contains(name);
  }
}
