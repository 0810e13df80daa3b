package dev.millrace.backup.format;

import dev.millrace.client.operation.RecordJson;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/// A file in a backup target that records the damage that the last backup task found. The next task
/// reads the listed files again, so the note alone never decides that a file is damaged.
///
/// @param files the names of the damaged files in the target
/// @param snapshots the number of missing parts in each damaged snapshot
public record DamageNote(List<String> files, Map<String, Long> snapshots) {

  public static final DamageNote EMPTY = new DamageNote(List.of(), Map.of());

  static final String FILE = "millrace-damage";

  /// Reads the note. Returns `EMPTY` if there is none, and an empty `Optional` if it exists but
  /// can't be read.
  public static Optional<DamageNote> find(Repository repository) {
    Optional<DamageNote> note =
        repository.read(FILE).map(json -> RecordJson.read(json, DamageNote.class));
    boolean unreadable = repository.integrity(FILE) == Integrity.UNREADABLE;
    // Reading a missing file records it as damaged, but a healthy target has no note.
    repository.forgetDamage(FILE);
    return note.isPresent() || unreadable || repository.has(FILE) ? note : Optional.of(EMPTY);
  }

  /// Returns whether the note lists all the damage found so far. It may not, because a process that
  /// only reads the backup may lack permission to update it.
  public static boolean listsAllDamage(Repository repository) {
    return find(repository)
        .filter(note -> Set.copyOf(note.files).containsAll(repository.damage().keySet()))
        .isPresent();
  }

  public void write(Repository repository) {
    if (equals(EMPTY)) {
      repository.delete(FILE);
    } else {
      repository.write(FILE, RecordJson.bytes(this));
    }
  }
}
