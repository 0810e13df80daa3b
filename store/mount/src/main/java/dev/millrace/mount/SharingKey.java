package dev.millrace.mount;

import static java.nio.charset.StandardCharsets.UTF_8;

import dev.millrace.base.Digests;
import dev.millrace.model.ObjectRef;
import java.nio.ByteBuffer;

/// Identifies a stored file that several trees of an [InodeMount] may show as one kernel inode.
///
/// @param account the account that the trees belong to. Programs that share an inode also share its
///   locks, and can tell which of its pages are cached
/// @param version one exact version
/// @param entry the version's attributes
/// @param readOnly whether the trees refuse all changes to the file
public record SharingKey(String account, ObjectRef version, Entry entry, boolean readOnly) {
  /// The file's `st_ino`, which must stay the same when a tree stops sharing it. The highest bits
  /// keep it apart from the node ids that other files report.
  long serialNumber() {
    long hash = ByteBuffer.wrap(Digests.sha256().digest(toString().getBytes(UTF_8))).getLong();
    return hash >>> 2 | 1L << 62;
  }
}
