package dev.millrace.mount;

import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;

/// A folder tree that an [InodeMount] shows. Files are identified by inode numbers instead of
/// paths, so hard links and open files that have been removed need no special handling.
///
/// The [MountOptions] say whether the tree may also change by other means than these methods. The
/// kernel has already checked the kinds of the inodes, and that a new name is free. Checking
/// permissions is left to the tree.
///
/// Thread-safe. Every call ends by a deadline, and fails with an [Errno.ErrnoException].
public interface InodeTree {
  /// The inode number of the tree's root folder.
  int ROOT = 1;

  /// The permission bits for [#requireAccess], as in `access(2)`.
  int READ = 4;

  int WRITE = 2;
  int EXECUTE = 1;

  /// An inode's number and attributes.
  ///
  /// @param key present if the file began as a stored file that other trees may share. It stays the
  ///   same when the file changes, and no other inode of the tree has it
  /// @param serialNumber the `st_ino` that programs see, if the tree chooses it
  record Node(int number, Entry entry, Optional<SharingKey> key, OptionalLong serialNumber) {}

  /// A new file, and a handle that writes to it.
  record Created(Node node, FileTree.Handle handle) {}

  /// Finds a name in a folder. Like [#make] and [#link], this gives the kernel one reference to the
  /// inode, which stays valid until the kernel returns all of them with [#forget].
  Optional<Node> lookUp(int folder, String name);

  void forget(int inode, long references);

  Node stat(int inode);

  /// The files and links that the kernel has references to, and whose bytes it may have cached.
  default List<Integer> cachedInodes() {
    return List.of();
  }

  /// Returns one of an inode's paths for a message. It doesn't wait for other calls, and never
  /// fails.
  String describe(int inode);

  /// The names in a folder, including `.` and `..`. Only their kinds and serial numbers are used.
  List<Map.Entry<String, Node>> list(int folder);

  byte[] readLink(int inode);

  /// Fails unless the owner has these permissions, which combine [#READ], [#WRITE] and [#EXECUTE].
  default void requireAccess(int inode, int permissions) {}

  /// Opens a file. If `truncate` is true, the file is truncated, as with `O_TRUNC`.
  ///
  /// The kernel may cache writes, and send them later through any handle that `writes`. It sends
  /// all of them before it closes the last such handle. The program may never see their errors.
  FileTree.Handle open(int file, boolean writes, boolean truncate);

  /// Creates a file, folder, named pipe or socket.
  Node make(int folder, String name, Entry.Kind kind, int mode);

  /// Creates a file and opens it.
  ///
  /// @param ifMissing whether the program passed neither `O_TRUNC` nor `O_EXCL`
  Created createFile(int folder, String name, int mode, boolean ifMissing);

  Node makeSymlink(int folder, String name, String target);

  /// Creates a hard link.
  Node link(int inode, int folder, String name);

  void remove(int folder, String name);

  /// Removes an empty folder.
  default void removeFolder(int folder, String name) {
    remove(folder, name);
  }

  void rename(int folder, String name, int toFolder, String toName);

  void resize(int file, long sizeBytes);

  void setMode(int inode, int mode);

  /// Sets the modification time, to the current time if `modified` is absent.
  void setModified(int inode, Optional<Instant> modified);

  /// Records that a change to a file was refused because a handle on its shared inode would have
  /// missed it, and returns the exception for the program.
  default Errno.ErrnoException refuseChange(int file) {
    return Errno.ETXTBSY.errnoException();
  }

  long freeBytes();
}
