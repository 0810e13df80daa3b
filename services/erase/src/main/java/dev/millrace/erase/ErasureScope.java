package dev.millrace.erase;

import dev.millrace.model.KeyScope;
import dev.millrace.model.StoredVersion;
import dev.millrace.model.VersionId;
import dev.millrace.model.catalog.MoveRecord;
import java.util.List;
import java.util.Optional;

/// The starting point of an erasure: decides which files and versions were asked to be erased.
interface ErasureScope {
  /// The derivation of a version that was asked to be erased.
  Derivation NAMED = new Derivation(DerivationDistance.OWN, "a version of a named file");

  /// Returns whether the erasure covers an item that currently has this name and was created at
  /// this time.
  boolean names(KeyScope name, long millis);

  /// Returns the derivation of a version that the erasure names, even if the version is spared.
  Optional<Derivation> derivation(StoredVersion version);

  /// Returns the group of a version that had this name at this time, if the erasure covers it. The
  /// version may no longer exist.
  Optional<DerivationDistance> ofEarlier(VersionId id, KeyScope name, long millis);

  /// Whether a version must be neither destroyed nor followed.
  boolean exempts(StoredVersion version);

  /// Returns the recorded moves that gave the named files their current names, newest first.
  List<MoveRecord> moves();
}
