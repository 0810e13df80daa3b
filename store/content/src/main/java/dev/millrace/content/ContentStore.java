package dev.millrace.content;

import dev.millrace.base.Bytes;
import dev.millrace.base.ErrorCode;
import dev.millrace.base.MillraceException;
import dev.millrace.model.Content;
import dev.millrace.model.ObjectRef;
import dev.millrace.model.StoragePolicy;
import dev.millrace.model.Stored;
import dev.millrace.model.StoredVersion;
import dev.millrace.model.Volume;
import dev.millrace.model.WrappedKey;
import dev.millrace.model.WriteOrder;
import dev.millrace.net.LostChunks;
import java.util.List;
import java.util.Optional;

/// The bytes of versions. Callers write and read plain bytes; only sealed ones are stored. The
/// store knows nothing of versions: content becomes visible when a catalog command names it.
/// Thread-safe; each reader and writer belongs to one thread at a time.
public interface ContentStore {
  /// A fresh random data key, wrapped by the current master key.
  WrappedKey newDataKey();

  /// Opens content for reading.
  ///
  /// @throws dev.millrace.base.MillraceException KEY_MISSING or KEY_WRONG when its data key cannot
  ///   be unwrapped
  ContentReader open(Stored stored);

  /// Opens content for reading, with the rows of its volumes that were just read from the catalog.
  /// The reader needs no query for them.
  default ContentReader open(Stored stored, List<Volume> volumes) {
    return open(stored);
  }

  /// Keeps the bytes of a version for a reader that will come back for more, even when the version
  /// is destroyed meanwhile. That lasts [ActiveReads#RETENTION] from the last call.
  default void retain(StoredVersion version) {}

  /// The exact version that `ref` names, while it is [retained][#retain].
  default Optional<StoredVersion> retained(ObjectRef ref) {
    return Optional.empty();
  }

  /// Begins to write one piece of a version.
  ContentWriter write(WriteOrder order);

  /// Begins to write a piece that continues the MD5 of earlier ones. Use `md5` again only after the
  /// writer has finished. A store that takes no uploads fails with UNSUPPORTED.
  default ContentWriter write(WriteOrder order, ResumableMd5 md5) {
    throw new MillraceException(
        ErrorCode.UNSUPPORTED,
        "upload: this store doesn't support resumable uploads: upload the file in one request");
  }

  /// Opens content that was written with a customer's key.
  ///
  /// @throws MillraceException ACCESS_DENIED for another key; UNSUPPORTED in a store without them
  default ContentReader open(Stored stored, List<Volume> volumes, Bytes customerKey) {
    throw noCustomerKeys();
  }

  /// Begins to write content that opens only with a customer's key.
  default ContentWriter write(WriteOrder order, Bytes customerKey) {
    throw noCustomerKeys();
  }

  private static MillraceException noCustomerKeys() {
    return new MillraceException(
        ErrorCode.UNSUPPORTED,
        "customer-provided key (SSE-C): this store doesn't support it: omit the key");
  }

  /// What is known to be lost of the stored bytes.
  default LostChunks losses() {
    return LostChunks.NONE;
  }

  /// Whether content has all the copies that a policy asks for. Lost content does not.
  default boolean hasAllCopies(Content content, StoragePolicy policy) {
    return true;
  }

  /// Frees content that no command will name, because its commit was refused. Must not be called
  /// while the outcome of the commit is unknown. What can't be freed now is swept later.
  default void discard(Content content) {}
}
