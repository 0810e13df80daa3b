package dev.millrace.model.catalog;

import dev.millrace.base.Bytes;
import dev.millrace.base.ErrorCode;
import dev.millrace.base.Id128;
import dev.millrace.base.MillraceException;
import dev.millrace.base.Text;
import dev.millrace.model.BucketName;
import dev.millrace.model.ObjectKey;
import dev.millrace.model.ObjectVersion;
import dev.millrace.model.StoredVersion;
import dev.millrace.model.VersionId;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.List;
import java.util.Optional;

/// One change in a bucket's feed, which is the ordered log of changes to its files. While the feed
/// is on, the catalog writes an entry as part of each change's commit. See decision 121.
///
/// A feed is stored in the catalog's key-value records ([StoredRecord]), which are grouped by
/// *kind*. It uses three kinds: [#ENABLED], [#HEAD] and [#KIND].
///
/// The stored value has this layout, with sizes in bytes and numbers in big-endian order:
///
/// ```
/// | type 1 | time 8 | length 2 | key | version 16 | null version 1 | size 8 | length 2 | ETag |
/// | bucket 8 | length 2 | principal | length 2 | address |
/// ```
///
/// @param position the entry's number in the feed. Entries are numbered from 1 in commit order,
///   without gaps. It is stored in the record's key, not in its value
/// @param nullVersion whether this is what S3 calls a null version, which is one that was stored
///   while the bucket's versioning was off or suspended
/// @param sizeBytes 0 unless a version was created
/// @param etag empty unless a version was created
/// @param bucketId distinguishes a bucket from a deleted one of the same name
/// @param principal the name of the account that made the change (see [FeedOrigin])
/// @param address the address of the client that made the change
public record FeedEntry(
    long position,
    Type type,
    long timeMillis,
    ObjectKey key,
    VersionId version,
    boolean nullVersion,
    long sizeBytes,
    String etag,
    long bucketId,
    String principal,
    String address) {

  /// The kind of the record that turns a feed on. Its key is the name of a bucket.
  public static final String ENABLED = "feed";

  /// The kind of the record that stores a feed's last position, as 8 bytes. Its key is the bucket
  /// name.
  public static final String HEAD = "feed-head";

  /// The kind of the records that hold the entries. Their keys come from [#recordKey]. The value of
  /// an entry that was erased is empty.
  public static final String KIND = "feed-entry";

  /// The catalog drops an entry when this many later ones were written.
  public static final int CAPACITY = 250_000;

  /// What has happened. The ordinals are stored, so a new constant goes last.
  public enum Type {
    CREATED,
    /// A version was created by a multipart upload.
    CREATED_FROM_PARTS,
    DELETE_MARKER_CREATED,
    /// A version or delete marker was permanently removed, and not replaced in the same commit.
    REMOVED,
    COPIED,
    /// The file was uploaded by a browser's form, through S3.
    POSTED;

    public boolean deletes() {
      return this == DELETE_MARKER_CREATED || this == REMOVED;
    }
  }

  /// Creates the entry for a change to one version or delete marker.
  ///
  /// @param added true if `version` was added, and false if it was permanently removed
  public static FeedEntry of(
      long position,
      long timeMillis,
      long bucketId,
      ObjectVersion version,
      boolean added,
      FeedOrigin origin) {
    // Start with the values for a new delete marker or a removal. The `if` replaces them for a new
    // version with content, whose request may have specified a type, such as `COPIED`.
    Type type = added ? Type.DELETE_MARKER_CREATED : Type.REMOVED;
    long sizeBytes = 0;
    String etag = "";
    if (added && version instanceof StoredVersion file) {
      boolean singlePart = file.stored().details().parts().isEmpty();
      type = origin.creation().orElse(singlePart ? Type.CREATED : Type.CREATED_FROM_PARTS);
      sizeBytes = file.sizeBytes();
      etag = file.etag();
    }
    return new FeedEntry(
        position,
        type,
        timeMillis,
        version.key(),
        version.id(),
        version.nullVersion(),
        sizeBytes,
        etag,
        bucketId,
        origin.principal(),
        origin.address());
  }

  public static String recordKey(BucketName bucket, long position) {
    return bucket + "/" + Text.hex(position);
  }

  public static long positionOf(StoredRecord record) {
    return Long.parseLong(record.key().substring(record.key().indexOf('/') + 1), 16);
  }

  /// Empties a stored entry. Its position stays taken, so that readers see no gap.
  public static RecordChange erase(StoredRecord record) {
    return RecordChange.put(KIND, record.key(), Bytes.EMPTY);
  }

  public byte[] encode() {
    var bytes = new ByteArrayOutputStream();
    try (var out = new DataOutputStream(bytes)) {
      out.writeByte(List.of(Type.values()).indexOf(type));
      out.writeLong(timeMillis);
      out.writeUTF(key.value());
      version.value().writeTo(out);
      out.writeBoolean(nullVersion);
      out.writeLong(sizeBytes);
      out.writeUTF(etag);
      out.writeLong(bucketId);
      out.writeUTF(principal);
      out.writeUTF(address);
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
    return bytes.toByteArray();
  }

  /// Reads an entry, or returns nothing for one that was erased. Fails with CORRUPT_CATALOG when
  /// the value is cut short.
  public static Optional<FeedEntry> decode(StoredRecord record) {
    if (record.value().length() == 0) {
      return Optional.empty();
    }
    try (var in = new DataInputStream(new ByteArrayInputStream(record.value().toArray()))) {
      return Optional.of(
          new FeedEntry(
              positionOf(record),
              Type.values()[in.readByte()],
              in.readLong(),
              new ObjectKey(in.readUTF()),
              new VersionId(Id128.readFrom(in)),
              in.readBoolean(),
              in.readLong(),
              in.readUTF(),
              in.readLong(),
              in.readUTF(),
              in.readUTF()));
    } catch (IOException e) {
      throw new MillraceException(
          ErrorCode.CORRUPT_CATALOG,
          "change feed: an entry is damaged: run 'millrace catalog restore'",
          e);
    }
  }
}
