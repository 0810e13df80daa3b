package dev.millrace.backup.format;

import static java.nio.charset.StandardCharsets.UTF_8;

import dev.millrace.backup.targets.BackupTarget;
import dev.millrace.base.Bytes;
import dev.millrace.base.Check;
import dev.millrace.base.ErrorCode;
import dev.millrace.base.Failures;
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

/// A backup target (a folder or bucket) together with the *recovery key* that encrypts its files.
/// Thread-safe. See decision 87.
///
/// The backed-up data is stored as *blobs* in [Pack] files. This class reads and writes all other
/// files, which are called *documents*: snapshots, index files, and the [TargetMarker] that names
/// the target's owner. Every document except the index files has a second copy, and every file ends
/// with `Parity` data that can correct some damage.
///
/// The repository also remembers any damage that readers find.
public final class Repository {

  /// The maximum size of a backup file. A larger file counts as damaged and isn't read.
  static final int MAX_FILE_BYTES = 48 << 20;

  private static final String TITLE = "millrace backup ";
  private static final byte[] HEADER = (TITLE + "1\n").getBytes(UTF_8);

  /// The maximum number of damaged files that are remembered.
  private static final int MAX_DAMAGED = 10_000;

  /// The size of the first read for a document of unknown size.
  private static final int INITIAL_READ_BYTES = 64 << 10;

  /// One copy of a document, as it was read. `MISSING` stands for a file that doesn't exist,
  /// `GARBLED` for one that can't be corrected or decrypted, and `UNREADABLE` for one that the
  /// target fails to read.
  ///
  /// @param plain the decrypted content, or empty if the copy is incomplete
  /// @param current whether it is encrypted with the newest key
  private record Copy(Integrity integrity, Bytes plain, boolean current) {
    // `MISSING` and `GARBLED` must not be equal, and differ only in `current`.
    static final Copy MISSING = new Copy(Integrity.LOST, Bytes.EMPTY, /* current= */ true);
    static final Copy GARBLED = new Copy(Integrity.LOST, Bytes.EMPTY, /* current= */ false);
    static final Copy UNREADABLE =
        new Copy(Integrity.UNREADABLE, Bytes.EMPTY, /* current= */ false);
  }

  private final BackupTarget target;
  private final BackupKey key;
  private final Map<String, BackupKey> earlierKeys = new ConcurrentHashMap<>();
  private final Map<String, Integrity> damage = new ConcurrentHashMap<>();
  private final AtomicLong writtenBytes = new AtomicLong();
  private volatile boolean sawMissingBlob;

  /// Creates a repository without accessing the target.
  ///
  /// @param earlier the keys that `key` has replaced
  public Repository(BackupTarget target, BackupKey key, List<BackupKey> earlier) {
    this.target = target;
    this.key = key;
    earlier.forEach(it -> earlierKeys.put(it.text(), it));
  }

  /// Opens the repository for reading. A missing marker is tolerated if there are snapshots.
  ///
  /// @throws MillraceException NO_SUCH_FILE if the target has no backup, KEY_WRONG if the recovery
  ///   key doesn't fit, or HOME_VERSION if a newer release wrote the backup
  public Repository open() {
    Optional<TargetMarker> marker = marker();
    if (marker.isEmpty() && !exists()) {
      throw target.noBackupError();
    }
    marker.ifPresent(
        it -> it.earlierKeys().forEach(text -> earlierKeys.put(text, BackupKey.parse(text))));
    return this;
  }

  public BackupTarget target() {
    return target;
  }

  /// The key for writing.
  BackupKey key() {
    return key;
  }

  /// The keys for reading, the newest first.
  List<BackupKey> keys() {
    return Stream.concat(Stream.of(key), earlierKeys.values().stream()).toList();
  }

  public Snapshots snapshots() {
    return new Snapshots(this);
  }

  /// The name of the second copy of a file.
  public static String secondCopyName(String file) {
    return BackupTarget.COPIES + file;
  }

  /// The name of the first copy of a file, from the name of either.
  public static String firstCopyName(String file) {
    return file.startsWith(BackupTarget.COPIES)
        ? file.substring(BackupTarget.COPIES.length())
        : file;
  }

  /// Whether the target has a backup, under any key.
  public boolean exists() {
    return !snapshots().ids().isEmpty() || has(BackupTarget.MARKER);
  }

  /// Whether either copy of a file exists. Reading a missing file returns -1.
  boolean has(String file) {
    return Stream.of(file, secondCopyName(file))
        .anyMatch(it -> target.read(it, 0, new byte[1], 1) >= 0);
  }

  /// Reads the marker; absent when it is lost or unreadable.
  public Optional<TargetMarker> marker() {
    return read(BackupTarget.MARKER).map(json -> RecordJson.read(json, TargetMarker.class));
  }

  /// Writes the marker, so that only its owner may write from now on.
  public void claim(TargetMarker marker) {
    write(BackupTarget.MARKER, RecordJson.bytes(marker));
  }

  /// Returns the marker, and fails unless it exists and has this owner.
  public TargetMarker requireOwner(String owner) {
    Optional<TargetMarker> found = marker();
    if (found.isPresent() && found.get().owner().equals(owner)) {
      return found.get();
    }
    if (found.isEmpty() && integrity(BackupTarget.MARKER) == Integrity.UNREADABLE) {
      throw unreadable(BackupTarget.MARKER);
    }
    if (!exists()) {
      throw target.noBackupError();
    }
    throw target.failure(
        ErrorCode.PRECONDITION_FAILED,
        (found.isPresent()
                ? "it belongs to another store"
                : "its file '" + BackupTarget.MARKER + "' is missing or damaged")
            + ": to use it for this store, run 'millrace backup init' with --recovery-key-stdin");
  }

  /// Starts a change of the recovery key. The marker is rewritten under the newest key, with the
  /// earlier keys inside it. The newest key alone is then enough to decrypt every file, including
  /// those that haven't been re-encrypted yet.
  ///
  /// Does nothing if there are no earlier keys, or if the marker already uses the newest key.
  /// Returns the marker that is now in effect.
  public TargetMarker beginKeyChange(TargetMarker marker) {
    if (earlierKeys.isEmpty()) {
      return marker;
    }
    Copy first = load(BackupTarget.MARKER, INITIAL_READ_BYTES);
    if (first.integrity.contentAvailable() && first.current) {
      return marker;
    }
    var changing =
        new TargetMarker(marker.owner(), marker.disk(), List.copyOf(earlierKeys.keySet()));
    claim(changing);
    return changing;
  }

  void write(String file, byte[] plain) {
    byte[] encrypted = key.encrypt(file, plain);
    int payloadBytes = HEADER.length + encrypted.length;
    byte[] bytes =
        ByteBuffer.allocate(Parity.fileBytes(payloadBytes)).put(HEADER).put(encrypted).array();
    store(file, bytes, Parity.append(bytes, payloadBytes), isStoredTwice(file));
  }

  private static boolean isStoredTwice(String document) {
    return !document.startsWith(IndexWriter.FOLDER + "/");
  }

  /// Writes a file. The second copy is written last and deleted first. An interruption therefore
  /// never leaves only a second copy, which would look as if the first had been lost.
  void store(String file, byte[] bytes, int length, boolean hasSecondCopy) {
    Check.that(length < MAX_FILE_BYTES, "backup file of %d bytes", length);
    for (String name : hasSecondCopy ? List.of(file, secondCopyName(file)) : List.of(file)) {
      target.write(name, bytes, length);
      writtenBytes.addAndGet(length);
    }
    forgetDamage(file);
  }

  /// Deletes a document.
  public void delete(String document) {
    delete(document, isStoredTwice(document));
  }

  /// Deletes a file, and forgets its damage.
  public void delete(String file, boolean hasSecondCopy) {
    if (hasSecondCopy) {
      target.delete(secondCopyName(file));
    }
    target.delete(file);
    forgetDamage(file);
  }

  /// Reads a document; absent when it is lost or unreadable.
  Optional<byte[]> read(String file) {
    return read(file, INITIAL_READ_BYTES);
  }

  /// Reads a document, and tries its second copy only if the first is lost or unreadable.
  ///
  /// @param expectedBytes an estimate of the file's size, which is used for the first read
  Optional<byte[]> read(String file, long expectedBytes) {
    Copy first = load(file, expectedBytes);
    return choose(
            file,
            first,
            first.integrity.contentAvailable() || !isStoredTwice(file)
                ? Copy.MISSING
                : load(secondCopyName(file), expectedBytes))
        .map(Bytes::toArray);
  }

  /// Reads both copies of a document, and returns whether [#repair] has work to do: one copy is
  /// damaged, missing or out of date, and the other is complete.
  public boolean needsRepair(String file) {
    Copy first = load(file, INITIAL_READ_BYTES);
    Copy second = isStoredTwice(file) ? load(secondCopyName(file), INITIAL_READ_BYTES) : first;
    // Nothing needs repair if the first copy is intact and uses the newest key, and the second
    // equals it. For a document that is stored once, `second` is `first`, so that test passes.
    return choose(file, first, isStoredTwice(file) ? second : Copy.MISSING)
        .filter(plain ->
            !first.equals(new Copy(Integrity.INTACT, plain, /* current= */ true))
                || !second.equals(first))
        .isPresent();
  }

  /// Writes a document again, unless it is lost or unreadable.
  public void repair(String file) {
    read(file).ifPresent(bytes -> write(file, bytes));
  }

  /// Returns the content of the first copy that is complete, and records each damaged copy: as
  /// CORRECTED if the content is available, and otherwise with the worse of the two states.
  ///
  /// @param second `MISSING` if there is no second copy or it wasn't read, which isn't recorded as
  ///   damage
  private Optional<Bytes> choose(String file, Copy first, Copy second) {
    Optional<Bytes> plain =
        Stream.of(first, second)
            .filter(it -> it.integrity.contentAvailable())
            .findFirst()
            .map(Copy::plain);
    Integrity outcome =
        plain.isPresent() ? Integrity.CORRECTED : first.integrity.worse(second.integrity);

    if (first.integrity != Integrity.INTACT) {
      recordDamage(file, outcome);
    }
    if (second.integrity != Integrity.INTACT && !second.equals(Copy.MISSING)) {
      recordDamage(secondCopyName(file), outcome);
    }
    return plain;
  }

  /// Reads one copy of a document, corrects it with its parity data if necessary, and decrypts it.
  private Copy load(String name, long expectedBytes) {
    byte[] bytes = new byte[(int) Math.min(expectedBytes + 1, MAX_FILE_BYTES)];
    Optional<Integer> read = tryRead(name, 0, bytes, bytes.length);
    if (read.isEmpty() || read.get() < 0) {
      return read.isEmpty() ? Copy.UNREADABLE : Copy.MISSING;
    }
    int length = read.get();
    // If the buffer was filled, the file may be longer, so try again with a larger buffer.
    if (length == bytes.length && length < MAX_FILE_BYTES) {
      return load(name, 4L * length);
    }
    Integrity found = Parity.correct(bytes, length);
    return found == Integrity.LOST
        ? Copy.GARBLED
        : open(firstCopyName(name), bytes, Parity.payloadBytes(bytes, length), found);
  }

  /// Returns the number of bytes read, -1 if the file doesn't exist, or empty after a read error.
  Optional<Integer> tryRead(String file, long offset, byte[] into, int length) {
    return Failures.emptyOn(ErrorCode.IO_ERROR, () -> target.read(file, offset, into, length));
  }

  /// Checks a document's header, and decrypts it with the first key that fits. A header with
  /// another version number means that a newer release wrote it. If the marker is intact but no key
  /// fits, the recovery key must be wrong. Any other failure counts as damage.
  ///
  /// @param found the result of the parity check
  private Copy open(String file, byte[] bytes, int payloadBytes, Integrity found) {
    if (payloadBytes > HEADER.length
        && Arrays.equals(HEADER, 0, HEADER.length, bytes, 0, HEADER.length)) {
      byte[] encrypted = Arrays.copyOfRange(bytes, HEADER.length, payloadBytes);
      List<BackupKey> keys = keys();
      for (int i = 0; i < keys.size(); i++) {
        Optional<byte[]> plain = keys.get(i).decrypt(file, encrypted);
        if (plain.isPresent()) {
          return new Copy(found, Bytes.copyOf(plain.get()), /* current= */ i == 0);
        }
      }
    } else if (new String(bytes, 0, TITLE.length(), UTF_8).equals(TITLE)) {
      throw newerReleaseError();
    }
    if (found == Integrity.INTACT && file.equals(BackupTarget.MARKER)) {
      throw target.failure(
          ErrorCode.KEY_WRONG,
          "its backups use a different recovery key: check that this is the right disk or bucket, and the right key");
    }
    return Copy.GARBLED;
  }

  MillraceException newerReleaseError() {
    return target.failure(
        ErrorCode.HOME_VERSION,
        "a newer release of Millrace wrote it: use that release, or a later one");
  }

  /// The failure for a file that the target fails to read.
  public MillraceException unreadable(String file) {
    return target.failure(
        ErrorCode.IO_ERROR,
        file
            + " can't be read, and was left unchanged: check the disk or network share, and try again");
  }

  /// Records that a file was found to be damaged.
  public void recordDamage(String file, Integrity integrity) {
    if (integrity != Integrity.INTACT && damage.size() < MAX_DAMAGED) {
      damage.merge(file, integrity, Integrity::worse);
    }
  }

  /// Records that a requested blob isn't in any pack.
  void recordMissingBlob() {
    sawMissingBlob = true;
  }

  /// Whether a reader has met a damaged file or a missing blob.
  public boolean hasSeenDamage() {
    return sawMissingBlob || !damage.isEmpty();
  }

  void forgetDamage(String file) {
    damage.remove(file);
    damage.remove(secondCopyName(file));
  }

  /// Returns the worst state in which any reader has found a file.
  public Integrity integrity(String file) {
    return damage.getOrDefault(file, Integrity.INTACT);
  }

  /// Returns a pack or index file that the target failed to read, if any. As long as there is one,
  /// a blob that wasn't found may still be intact.
  public Optional<String> firstUnreadable() {
    // `!isStoredTwice` selects the index files, which are the only documents with a single copy.
    return damage().keySet().stream()
        .filter(file -> Pack.idOf(firstCopyName(file)).isPresent() || !isStoredTwice(file))
        .filter(file -> integrity(file) == Integrity.UNREADABLE)
        .findFirst();
  }

  /// Returns the damaged files found since the repository was opened.
  public SortedMap<String, Integrity> damage() {
    return new TreeMap<>(damage);
  }

  /// The total size of the files written since the repository was opened.
  public long writtenBytes() {
    return writtenBytes.get();
  }
}
