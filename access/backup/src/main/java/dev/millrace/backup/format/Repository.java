package dev.millrace.backup.format;

import static java.nio.charset.StandardCharsets.UTF_8;

import dev.millrace.backup.targets.BackupTarget;
import dev.millrace.base.Check;
import dev.millrace.base.ErrorCode;
import dev.millrace.base.MillraceException;
import dev.millrace.client.operation.RecordJson;
import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.Stream;

/// A target together with its recovery key. It reads and writes the documents, which are all files
/// but the packs, and remembers the damage that any reader has met. Thread-safe.
public final class Repository {

  /// No file of a backup is larger. A larger one counts as damaged, and is not read.
  static final int MOST_FILE_BYTES = 48 << 20;

  private static final String TITLE = "millrace backup ";
  private static final byte[] HEADER = (TITLE + "1\n").getBytes(UTF_8);
  private static final String DAMAGE = "millrace-damage";
  private static final int MOST_DAMAGED = 10_000;

  /// The first read of a document whose size is not known.
  private static final int USUAL_BYTES = 64 << 10;

  /// @param owner changes when a store takes the target over
  record Marker(String owner) {}

  record DamageNote(List<String> files) {}

  private final BackupTarget target;
  private final BackupKey key;
  private final Map<String, Integrity> damage = new ConcurrentHashMap<>();
  private final AtomicLong writtenBytes = new AtomicLong();

  /// Reads nothing yet.
  public Repository(BackupTarget target, BackupKey key) {
    this.target = target;
    this.key = key;
  }

  /// Opens a target for reading, which needs no marker when there are snapshots.
  ///
  /// @throws MillraceException NO_SUCH_FILE, KEY_WRONG, HOME_VERSION
  public static Repository open(BackupTarget target, BackupKey key) {
    var repository = new Repository(target, key);
    if (repository.owner().isEmpty() && !repository.exists()) {
      throw target.absent();
    }
    return repository;
  }

  public BackupTarget target() {
    return target;
  }

  BackupKey key() {
    return key;
  }

  public Snapshots snapshots() {
    return new Snapshots(this);
  }

  /// Whether the target has a backup, under any key.
  public boolean exists() {
    return has(BackupTarget.MARKER) || !snapshots().ids().isEmpty();
  }

  private boolean has(String file) {
    return target.read(file, 0, new byte[1], 1) >= 0;
  }

  private Optional<String> owner() {
    return read(BackupTarget.MARKER).map(json -> RecordJson.read(json, Marker.class).owner());
  }

  /// Writes the marker, so that only this owner may write from now on.
  public void claim(String owner) {
    write(BackupTarget.MARKER, RecordJson.bytes(new Marker(owner)));
  }

  /// Fails unless the marker is there, and has this owner.
  public void requireOwner(String owner) {
    Optional<String> found = owner();
    if (!found.equals(Optional.of(owner))) {
      throw exists()
          ? target.failure(
              ErrorCode.PRECONDITION_FAILED,
              (found.isPresent()
                      ? "it belongs to another store"
                      : "its file '" + BackupTarget.MARKER + "' is missing or damaged")
                  + ": to use it for this store, run 'millrace backup init' with --recovery-key-stdin")
          : target.absent();
    }
  }

  void write(String file, byte[] plain) {
    byte[] sealed = key.seal(file, plain);
    int payloadBytes = HEADER.length + sealed.length;
    byte[] bytes =
        ByteBuffer.allocate(Parity.fileBytes(payloadBytes)).put(HEADER).put(sealed).array();
    store(file, bytes, Parity.append(bytes, payloadBytes));
  }

  void store(String file, byte[] bytes, int length) {
    Check.that(length < MOST_FILE_BYTES, "backup file of %d bytes", length);
    target.write(file, bytes, length);
    writtenBytes.addAndGet(length);
    damage.remove(file);
  }

  /// Deletes a file, and forgets its damage.
  public void delete(String file) {
    target.delete(file);
    damage.remove(file);
  }

  /// Reads a document; absent when it is lost.
  Optional<byte[]> read(String file) {
    return read(file, USUAL_BYTES);
  }

  Optional<byte[]> read(String file, long expectedBytes) {
    byte[] bytes = new byte[(int) Math.min(expectedBytes + 1, MOST_FILE_BYTES)];
    int length = target.read(file, 0, bytes, bytes.length);
    if (length == bytes.length && length < MOST_FILE_BYTES) {
      return read(file, 4L * length);
    }
    Integrity found = Parity.correct(bytes, length);
    Optional<byte[]> plain =
        found == Integrity.LOST
            ? Optional.empty()
            : open(file, bytes, Parity.payloadBytes(bytes, length));
    if (plain.isEmpty() && found == Integrity.INTACT && file.equals(BackupTarget.MARKER)) {
      throw target.failure(
          ErrorCode.KEY_WRONG,
          "its backups have another recovery key: check that this is the right disk or bucket, and the right key");
    }
    found(file, plain.isPresent() ? found : Integrity.LOST);
    return plain;
  }

  private Optional<byte[]> open(String file, byte[] bytes, int payloadBytes) {
    if (payloadBytes > HEADER.length
        && Arrays.equals(HEADER, 0, HEADER.length, bytes, 0, HEADER.length)) {
      return key.open(file, Arrays.copyOfRange(bytes, HEADER.length, payloadBytes));
    }
    if (new String(bytes, 0, TITLE.length(), UTF_8).equals(TITLE)) {
      throw newer();
    }
    return Optional.empty();
  }

  MillraceException newer() {
    return target.failure(
        ErrorCode.HOME_VERSION,
        "a newer release of Millrace wrote it: use that release, or a later one");
  }

  /// Writes a damaged document again. Returns false when it is lost.
  public boolean mend(String file) {
    Optional<byte[]> plain = read(file);
    plain.ifPresent(bytes -> write(file, bytes));
    return plain.isPresent();
  }

  void found(String file, Integrity integrity) {
    if (integrity != Integrity.INTACT && damage.size() < MOST_DAMAGED) {
      damage.put(file, integrity);
    }
  }

  /// The damaged files that were met since it was opened.
  public SortedMap<String, Integrity> damage() {
    return new TreeMap<>(damage);
  }

  /// The files that verifications have left for the next run to mend.
  public List<String> notedDamage() {
    Optional<byte[]> note = read(DAMAGE);
    damage.remove(DAMAGE);
    return note.map(json -> RecordJson.read(json, DamageNote.class).files()).orElse(List.of());
  }

  /// Adds [#damage] to the note for the next run.
  public void noteDamage() {
    write(
        DAMAGE,
        RecordJson.bytes(
            new DamageNote(
                Stream.concat(notedDamage().stream(), damage().keySet().stream())
                    .distinct()
                    .limit(MOST_DAMAGED)
                    .toList())));
  }

  public void clearNotedDamage() {
    delete(DAMAGE);
  }

  /// The size of all files that were written since it was opened.
  public long writtenBytes() {
    return writtenBytes.get();
  }
}
