package dev.millrace.erase;

import dev.millrace.base.Clock;
import dev.millrace.base.ErrorCode;
import dev.millrace.base.Failures;
import dev.millrace.base.IdSource;
import dev.millrace.client.operation.EraseOperations.Group;
import dev.millrace.content.erased.ErasedList;
import dev.millrace.model.KeyScope;
import dev.millrace.model.ObjectRef;
import dev.millrace.model.StoredVersion;
import dev.millrace.model.VersionId;
import dev.millrace.model.catalog.Amendment;
import dev.millrace.model.catalog.MoveRecord;
import dev.millrace.model.catalog.ObjectCommand;
import dev.millrace.model.catalog.StoredRecord;
import dev.millrace.net.Catalog;
import dev.millrace.records.Records;
import dev.millrace.wire.crypto.MasterKeys;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Predicate;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/// Reapplies erasures to a restored catalog before anyone can read it. See decision 91.
///
/// The erasures come from the `ErasedList`, whose entries are called *marks*. A mark is a hash that
/// identifies something erased, such as a name or a version, together with the time of the erasure.
/// Destroying the marked versions is not enough: the restored catalog can contain copies and
/// results that had already expired at the time of the erasure. So the search for derived data is
/// run again.
public final class RestoredErasures {
  /// Defines which versions of the restored catalog count as erased.
  ///
  /// @param list the complete list, from which exclusions are always taken
  /// @param chosen the part of the list to apply
  /// @param upTo the most distant group of related items to destroy
  /// @param renamedAway tests whether a version belongs to a live file whose current name wasn't
  ///   erased. An erasure keeps such versions. But if they had already left the trash, it couldn't
  ///   record that they are exempt
  private record Erased(
      ErasedList list,
      ErasedList chosen,
      Group upTo,
      MasterKeys keys,
      Predicate<VersionId> renamedAway)
      implements ErasureScope {
    @Override
    public boolean coversAt(KeyScope name, long millis) {
      return chosen.coversName(name, millis) && list.coversName(name, millis);
    }

    @Override
    public Optional<Derivation> derivation(StoredVersion version) {
      // A version that was renamed away is erased only if a mark identifies it by more than its
      // name: by its id, its data or the job that produced it.
      boolean covered =
          chosen.covers(version, keys)
              && list.covers(version, keys)
              && (!renamedAway.test(version.id()) || list.coversData(version, keys));
      return covered ? Optional.of(REQUESTED) : Optional.empty();
    }

    @Override
    public Optional<DerivationDistance> distanceOfEarlierVersion(
        VersionId id, KeyScope name, long millis) {
      return coversAt(name, millis) && !list.isExemptFromNameMark(id) && !renamedAway.test(id)
          ? Optional.of(DerivationDistance.OWN)
          : Optional.empty();
    }

    @Override
    public boolean exempts(StoredVersion version) {
      return list.exempts(version, keys);
    }

    /// No moves are needed, because the list already contains the former names.
    @Override
    public List<MoveRecord> moves() {
      return List.of();
    }
  }

  private RestoredErasures() {}

  /// Returns whether a catalog record is that of an erasure in progress.
  public static boolean isUnfinished(StoredRecord record) {
    return record.kind().equals(EraseOrder.KIND.name());
  }

  /// Destroys what the list covers, and adds the list to the catalog. It reads no chunk.
  ///
  /// @return the number of destroyed versions
  public static long apply(
      Catalog restored, ErasedList list, MasterKeys keys, IdSource ids, Clock clock) {
    ErasedList alreadyApplied = ErasedList.read(restored);
    // A catalog that was saved in the middle of an erasure already lists that erasure's files as
    // erased, but still holds some of them. So the marks from the start of the oldest unfinished
    // erasure onward are applied again.
    long begunMillis =
        new Records(restored)
            .stream(EraseOrder.KIND, "")
                .mapToLong(order -> order.value().storedUntilMillis())
                .min()
                .orElse(Long.MAX_VALUE);
    ErasedList missed = list.notIn(alreadyApplied).plus(alreadyApplied.notBefore(begunMillis));
    var executor = new ErasePlanExecutor(restored, ids);
    long destroyed = 0;
    for (Supplier<ErasePlan> plan : plans(restored, missed, keys, clock).toList()) {
      destroyed += destroy(restored, plan.get(), executor);
    }
    list.plus(alreadyApplied).addTo(restored);
    return destroyed;
  }

  /// Returns the names of the files that [#apply] would destroy, without changing anything.
  public static List<String> namesToDestroy(
      Catalog catalog, ErasedList list, MasterKeys keys, Clock clock) {
    return plans(catalog, list, keys, clock)
        .map(Supplier::get)
        .flatMap(plan -> Stream.concat(plan.versions().stream(), plan.locked().stream()))
        .map(version -> version.name().toString())
        .distinct()
        .sorted()
        .toList();
  }

  /// Returns up to two plans. The first is for the erasures that also destroyed mixed results,
  /// which derive from other files too. The second is for all erasures, and destroys only what
  /// derives from erased files alone (`OWN`).
  private static Stream<Supplier<ErasePlan>> plans(
      Catalog catalog, ErasedList list, MasterKeys keys, Clock clock) {
    return Stream.of(Group.MIXED, Group.OWN)
        .filter(upTo -> !chosen(list, upTo).isEmpty())
        .map(upTo -> () -> plan(catalog, subject(catalog, list, upTo, keys), clock));
  }

  private static ErasedList chosen(ErasedList list, Group upTo) {
    return upTo == Group.OWN ? list : list.onlyThoseRemovingMixedResults();
  }

  /// Builds the starting point for the search of one plan: which versions count as erased.
  private static Erased subject(Catalog catalog, ErasedList list, Group upTo, MasterKeys keys) {
    // Protect the history of renamed files only in the OWN plan. The other plan includes erasures
    // with --all, which destroys that history too, and the marks don't distinguish --all from
    // --mixed.
    Set<KeyScope> names =
        upTo == Group.OWN
            ? VersionScan.all(catalog)
                .filter(version -> list.covers(version, keys))
                .map(version -> KeyScope.of(version.bucket(), version.key()))
                .filter(name -> !name.folder())
                .collect(Collectors.toSet())
            : Set.of();
    var renamed = new RenamedFileHistory(catalog, keys, names, _ -> false, Map.of());
    return new Erased(
        list, chosen(list, upTo), upTo, keys, id -> renamed.derivation(id).isPresent());
  }

  private static ErasePlan plan(Catalog catalog, Erased subject, Clock clock) {
    // There is no size limit for the combined erasures, because a restore must not be refused.
    var trace =
        new ErasureTrace(catalog, subject.keys(), Optional.empty(), subject, Integer.MAX_VALUE);
    trace.run();
    return ErasePlan.of(
        catalog, subject, List.of(), trace.results(), subject.upTo(), clock.currentMillis());
  }

  private static long destroy(Catalog restored, ErasePlan plan, ErasePlanExecutor executor) {
    // A version may be locked in the restored catalog. The original erasure spared locked versions,
    // so the lock must have been removed between the backup and the erasure. Remove it again.
    List<TracedVersion> unlocked =
        plan.locked().stream().filter(version -> unlock(restored, version.ref())).toList();
    executor.run(plan.including(unlocked));
    executor.deleteUnusedJobRecords(plan.jobs());
    return (long) plan.versions().size() + unlocked.size();
  }

  private static boolean unlock(Catalog catalog, ObjectRef version) {
    return Failures.tolerating(
        ErrorCode.OBJECT_LOCKED,
        () -> {
          catalog.execute(
              new ObjectCommand.Amend(version, new Amendment.Retain(Optional.empty(), true)));
          catalog.execute(new ObjectCommand.Amend(version, new Amendment.LegalHold(false)));
        });
  }
}
