package dev.millrace.backup.targets;

import static java.nio.charset.StandardCharsets.UTF_8;

import dev.millrace.base.Bytes;
import dev.millrace.base.ErrorCode;
import dev.millrace.s3client.ListedVersion;
import dev.millrace.s3client.Request;
import dev.millrace.s3client.S3Client.Reply;
import dev.millrace.s3client.protocol.Hasher;
import java.io.ByteArrayOutputStream;
import java.io.DataInputStream;
import java.io.IOException;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Predicate;

/// A file in an S3 backup target that lists the object versions that were current after a backup
/// run. It is used to reconstruct the target's state at an earlier time (`--as-of`). Thread-safe.
///
/// The earlier state is normally reconstructed from the versions' timestamps. However, some servers
/// update a version's `LastModified` when its object lock is extended. Only targets on such servers
/// have inventories.
///
/// An inventory's own lock is never extended, so the server's timestamp for it is reliable. A
/// timestamp supplied by the writer couldn't be trusted, because an attacker with the access key
/// could forge it.
record S3Inventory(S3Folder folder) {
  private static final String FILE = "millrace-inventory";
  private static final int ENTRY_BYTES = 16;
  private static final Bytes HEADER = Bytes.copyOf("millrace list 1\n".getBytes(UTF_8));

  boolean exists() {
    return folder.find(FILE).isPresent();
  }

  /// Records the current versions of the files whose names begin with one of `starts`.
  void write(List<String> starts) {
    var bytes = new ByteArrayOutputStream();
    bytes.writeBytes(HEADER.toArray());
    for (String start : starts) {
      folder.forEachHistory(
          start,
          history -> {
            if (!history.getFirst().deleteMarker()) {
              bytes.writeBytes(entry(history.getFirst()).toArray());
            }
          });
    }
    folder.requireSuccess(
        Request.put(folder.path(FILE), Map.of(), Bytes.copyOf(bytes.toByteArray())));
  }

  /// Returns a predicate that describes the target's state at the given time. For each file, the
  /// newest version that matches the predicate is the one that was current then.
  Predicate<ListedVersion> asOf(long millis) {
    Predicate<ListedVersion> byTime = it -> it.modifiedMillis() <= millis;
    List<ListedVersion> all =
        folder.history(FILE).stream().filter(it -> !it.deleteMarker()).toList();
    Optional<ListedVersion> last = all.stream().filter(byTime).findFirst();
    if (last.isEmpty()) {
      return byTime;
    }
    var request = Request.of("GET", folder.bucket(), last.get(), Map.of());
    Set<Bytes> entries =
        folder.send(() -> folder.client().send(request, it -> read(it, last.get().sizeBytes())));
    Predicate<ListedVersion> listed = it -> entries.contains(entry(it));
    // `last` is the newest inventory written by the requested time. If it is also the newest of
    // all, timestamps are used as well, to include the changes made after it, such as a prune.
    //
    // If a newer inventory exists, a later backup has extended the locks. That changed the
    // timestamps of the files that a prune had written, but not of the files that it had deleted.
    // Timestamps would show the deletions without the replacements, so use only the inventory.
    return last.get().equals(all.getFirst()) ? byTime.or(listed) : listed;
  }

  private Set<Bytes> read(Reply reply, long sizeBytes) throws IOException {
    if (reply.errorResponse().isPresent()) {
      throw folder.failure(reply.errorResponse().get());
    }
    try (var body = new DataInputStream(reply.body())) {
      if (sizeBytes == 0 || sizeBytes % ENTRY_BYTES != 0 || !next(body).equals(HEADER)) {
        throw folder
            .target()
            .failure(
                ErrorCode.CORRUPT_DATA,
                "its file '" + FILE + "' of that time is damaged: give --as-of an earlier time");
      }
      Set<Bytes> entries = new HashSet<>();
      for (long offset = ENTRY_BYTES; offset < sizeBytes; offset += ENTRY_BYTES) {
        entries.add(next(body));
      }
      return entries;
    }
  }

  private static Bytes next(DataInputStream body) throws IOException {
    byte[] entry = new byte[ENTRY_BYTES];
    body.readFully(entry);
    return Bytes.copyOf(entry);
  }

  /// Returns a version's inventory entry: a truncated hash of its file name and version id.
  private Bytes entry(ListedVersion version) {
    byte[] name = (folder.file(version) + "\n" + version.id()).getBytes(UTF_8);
    return Bytes.copyOf(Hasher.digest("SHA-256").finish(name), 0, ENTRY_BYTES);
  }
}
