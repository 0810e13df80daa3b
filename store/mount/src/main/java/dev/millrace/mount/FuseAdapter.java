package dev.millrace.mount;

import static dev.millrace.mount.Errno.EBADF;
import static dev.millrace.mount.Errno.EINVAL;
import static dev.millrace.mount.Errno.EIO;
import static dev.millrace.mount.Errno.EPERM;
import static dev.millrace.mount.Errno.ESTALE;

import dev.millrace.base.ErrorCode;
import dev.millrace.base.MillraceException;
import dev.millrace.base.Text;
import dev.millrace.client.operation.Operation;
import dev.millrace.model.FileAttributes;
import dev.millrace.mount.FileTree.Handle;
import java.nio.ByteBuffer;
import java.nio.file.StandardOpenOption;
import java.util.EnumSet;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Consumer;
import java.util.function.IntSupplier;
import java.util.regex.Pattern;
import org.cryptomator.jfuse.api.DirFiller;
import org.cryptomator.jfuse.api.FileInfo;
import org.cryptomator.jfuse.api.FuseConfig;
import org.cryptomator.jfuse.api.FuseConnInfo;
import org.cryptomator.jfuse.api.FuseOperations;
import org.cryptomator.jfuse.api.Stat;
import org.cryptomator.jfuse.api.Statvfs;
import org.cryptomator.jfuse.api.TimeSpec;
import org.jspecify.annotations.Nullable;

/// Implements the libfuse callbacks on top of a [FileTree]. No method throws, because an exception
/// in a call from native code would terminate the process. A callback reports a failure by
/// returning a negated `errno` value instead. Thread-safe.
final class FuseAdapter implements FuseOperations {
  /// The longest name in a folder, in bytes.
  static final int NAME_BYTES = 255;

  /// The path that is used in a call on an open file that no longer has a path, because its folder
  /// was removed.
  static final String NO_PATH = "(removed)";

  /// To remove an open file, libfuse renames it to a name that matches this pattern.
  private static final Pattern HIDDEN = Pattern.compile("(?s).*/\\.fuse_hidden[0-9a-f]{16}");

  /// The only `renameat2` flag that is accepted. It forbids replacing an existing file, and needs
  /// no handling here because the kernel checks that before it calls [#rename].
  private static final int RENAME_NOREPLACE = 1;

  /// The user or group id with which `chown` means "leave it as it is".
  private static final int UNCHANGED = -1;

  private static final int STATFS_BLOCK_BYTES = 4096;

  private final FileTree tree;
  private final boolean writable;

  /// The inode numbers that a writable mount reports. libfuse's own numbers would differ between
  /// the two names of a hard link, which `git clone` rejects.
  private final InodeNumbers inodes;

  private final org.cryptomator.jfuse.api.Errno errnoValues;
  private final Consumer<MillraceException> onFailure;
  private final SlowRequests slowRequests;
  private final Owner owner;
  private final Map<Long, Handle> handles = new ConcurrentHashMap<>();
  private final AtomicLong lastHandle = new AtomicLong();

  /// @param owner the user and group that are shown as the owner of every file
  /// @param onFailure told of store errors and bugs, of which the calling program sees only an
  ///   error number
  FuseAdapter(
      FileTree tree,
      boolean writable,
      Owner owner,
      org.cryptomator.jfuse.api.Errno errnoValues,
      Consumer<MillraceException> onFailure,
      SlowRequests slowRequests) {
    this.slowRequests = slowRequests;
    this.tree = tree;
    this.writable = writable;
    this.owner = owner;
    this.inodes = new InodeNumbers(tree);
    this.errnoValues = errnoValues;
    this.onFailure = onFailure;
  }

  boolean hasOpenFiles() {
    return !handles.isEmpty();
  }

  @Override
  public org.cryptomator.jfuse.api.Errno errno() {
    return errnoValues;
  }

  @Override
  public Set<Operation> supportedOperations() {
    // Every operation except those listed here.
    Set<Operation> operations =
        EnumSet.complementOf(
            EnumSet.of(
                Operation.ACCESS,
                Operation.DESTROY,
                Operation.FSYNCDIR,
                Operation.OPEN_DIR,
                Operation.RELEASE_DIR,
                Operation.GET_XATTR,
                Operation.SET_XATTR,
                Operation.LIST_XATTR,
                Operation.REMOVE_XATTR));
    if (!writable) {
      operations.remove(Operation.FLUSH); // saves a request at every close
    }
    return operations;
  }

  @Override
  public void init(FuseConnInfo connection, @Nullable FuseConfig config) {
    // With AUTO_INVAL_DATA, the kernel would request a file's attributes before every read.
    // READDIRPLUS asks for full attributes in listings, which `readdir` doesn't supply.
    int unwanted = FuseConnInfo.FUSE_CAP_AUTO_INVAL_DATA | FuseConnInfo.FUSE_CAP_READDIRPLUS;
    connection.setWant(connection.want() & ~unwanted);
    // Let background requests, such as read-ahead, occupy at most half of libfuse's threads.
    connection.setMaxBackground(FuseLibrary.THREADS / 2);
    if (writable && config != null) {
      NativeFields.useInodes(config);
    }
  }

  @Override
  public int getattr(String path, Stat stat, @Nullable FileInfo file) {
    return run(
        "getattr",
        path,
        () -> {
          // An open file that has lost its path can only be found through its handle.
          boolean byHandle = file != null && path.equals(NO_PATH);
          Entry entry =
              byHandle ? handle(Objects.requireNonNull(file)).stat() : tree.stat(treePath(path));
          if (writable && !byHandle) {
            NativeFields.setInode(stat, inodes.inodeOf(treePath(path)));
          }
          stat.setMode(type(entry.kind()) | entry.mode());
          stat.setNLink((short) Math.min(Short.MAX_VALUE, entry.links()));
          stat.setUid(owner.user());
          stat.setGid(owner.group());
          stat.setSize(entry.sizeBytes());
          NativeFields.setBlocks(stat, entry.sizeBytes());
          stat.mTime().set(entry.modified());
          stat.cTime().set(entry.modified());
          stat.aTime().set(entry.modified());
        });
  }

  private static int type(Entry.Kind kind) {
    return switch (kind) {
      case FILE -> Stat.S_IFREG;
      case FOLDER -> Stat.S_IFDIR;
      case LINK -> Stat.S_IFLNK;
      case PIPE -> Stat.S_IFIFO;
      case SOCKET -> Stat.S_IFSOCK;
    };
  }

  @Override
  public int readdir(String path, DirFiller filler, long offset, FileInfo file, int flags) {
    return run(
        "readdir",
        path,
        () -> {
          String folder = treePath(path);
          Map<String, Entry.Kind> names = tree.list(folder);
          fill(filler, ".", folder, Entry.Kind.FOLDER);
          fill(filler, "..", TreePaths.parent(folder), Entry.Kind.FOLDER);
          names.forEach((name, kind) -> fill(filler, name, TreePaths.join(folder, name), kind));
        });
  }

  private void fill(DirFiller filler, String name, String path, Entry.Kind kind) {
    Consumer<Stat> facts =
        stat -> {
          stat.setMode(type(kind));
          if (writable) {
            NativeFields.setInode(stat, inodes.inodeOf(path));
          }
        };
    // The zeros are the offset and the flags. With offset 0, libfuse buffers the whole listing.
    if (filler.fill(name, facts, 0, 0) != 0) {
      throw EIO.errnoException();
    }
  }

  @Override
  public int readlink(String path, ByteBuffer target, long length) {
    return run(
        "readlink",
        path,
        () -> {
          byte[] leadsTo = tree.readLink(treePath(path));
          // Return a C string: truncate the link's text if necessary, and end it with a zero byte.
          target.put(leadsTo, 0, Math.min(leadsTo.length, target.remaining() - 1)).put((byte) 0);
        });
  }

  @Override
  public int open(String path, FileInfo file) {
    Set<StandardOpenOption> openFlags = file.getOpenFlags();
    boolean truncate = openFlags.contains(StandardOpenOption.TRUNCATE_EXISTING);
    boolean writes = truncate || openFlags.contains(StandardOpenOption.WRITE);
    return run(
        "open",
        path,
        () ->
            registerHandle(
                writes
                    ? tree.openToWrite(treePath(path), truncate)
                    : tree.openToRead(treePath(path)),
                file));
  }

  @Override
  public int create(String path, int mode, FileInfo file) {
    return run(
        "create",
        path,
        () -> registerHandle(tree.create(treePath(path), mode & FileAttributes.MODE_BITS), file));
  }

  private void registerHandle(Handle handle, FileInfo file) {
    long number = lastHandle.incrementAndGet();
    handles.put(number, handle);
    file.setFh(number);
    if (handle.bypassesPageCache()) {
      NativeFields.setDirectIo(file);
    }
  }

  private Handle handle(FileInfo file) {
    return handle(file.getFh());
  }

  private Handle handle(long number) {
    Handle handle = handles.get(number);
    if (handle == null) {
      throw EBADF.errnoException();
    }
    return handle;
  }

  @Override
  public int read(String path, ByteBuffer target, long count, long offset, FileInfo file) {
    return resultOrErrno(
        "read",
        path,
        () -> {
          handle(file).read(target, offset);
          return target.position();
        });
  }

  @Override
  public int write(String path, ByteBuffer source, long count, long offset, FileInfo file) {
    return resultOrErrno(
        "write",
        path,
        () -> {
          if (file.getOpenFlags().contains(StandardOpenOption.APPEND)) {
            handle(file).append(source);
          } else {
            handle(file).write(source, offset);
          }
          return (int) count;
        });
  }

  @Override
  public int flush(String path, FileInfo file) {
    return run("flush", path, () -> handle(file).flush());
  }

  @Override
  public int fsync(String path, int onlyData, FileInfo file) {
    return run("fsync", path, () -> handle(file).sync());
  }

  @Override
  public int release(String path, FileInfo file) {
    int result = run("release", path, () -> handle(file).close());
    handles.remove(file.getFh());
    return result;
  }

  @Override
  public int truncate(String path, long sizeBytes, @Nullable FileInfo file) {
    return file == null
        ? run("truncate", path, () -> tree.truncate(treePath(path), sizeBytes))
        : run("truncate", path, () -> handle(file).resize(sizeBytes));
  }

  /// jFUSE has no callback for this operation, so `OperationTable` calls it directly. The same goes
  /// for [#copyRange], [#hardLink] and [#mknod].
  int fallocate(String path, int mode, long offset, long length, long handle) {
    return run(
        "fallocate",
        path,
        () -> Allocation.apply(handle(handle), mode, offset, length, tree::freeBytes));
  }

  /// Implements `copy_file_range` for a range that has the same offset in both files.
  ///
  /// @param from the handle number of the source file
  /// @param to the handle number of the target file
  int copyRange(String path, long from, long to, long offset, long length) {
    return resultOrErrno(
        "copy_file_range",
        path,
        () -> (int) handle(to).copyFrom(handle(from), offset, Math.min(length, Integer.MAX_VALUE)));
  }

  @Override
  public int chmod(String path, int mode, @Nullable FileInfo file) {
    return run("chmod", path, () -> tree.setMode(treePath(path), mode & FileAttributes.MODE_BITS));
  }

  /// Accepts only calls that leave the owner unchanged, because the store doesn't record owners.
  @Override
  public int chown(String path, int user, int group, @Nullable FileInfo file) {
    boolean same =
        (user == UNCHANGED || user == owner.user())
            && (group == UNCHANGED || group == owner.group());
    return same ? 0 : -EPERM.number();
  }

  @Override
  public int utimens(String path, TimeSpec read, TimeSpec modified, @Nullable FileInfo file) {
    return run(
        "utimens",
        path,
        () -> modified.getOptional().ifPresent(time -> tree.setModified(treePath(path), time)));
  }

  @Override
  public int symlink(String target, String path) {
    return run("symlink", path, () -> tree.makeLink(treePath(path), target));
  }

  /// Creates a hard link, which the tree may emulate with a copy. Both names show the same inode
  /// number for as long as their attributes match.
  int hardLink(String from, String to) {
    return run(
        "link",
        to,
        () -> {
          tree.duplicate(treePath(from), treePath(to));
          inodes.linked(treePath(from), treePath(to));
        });
  }

  @Override
  public int mkdir(String path, int mode) {
    return make(path, Entry.Kind.FOLDER, mode);
  }

  /// Creates a named pipe or a socket. For regular files, libfuse calls [#create] instead.
  int mknod(String path, int mode) {
    return switch (mode & Stat.S_IFMT) {
      case Stat.S_IFIFO -> make(path, Entry.Kind.PIPE, mode);
      case Stat.S_IFSOCK -> make(path, Entry.Kind.SOCKET, mode);
      default -> -EPERM.number();
    };
  }

  private int make(String path, Entry.Kind kind, int mode) {
    return run(
        kind == Entry.Kind.FOLDER ? "mkdir" : "mknod",
        path,
        () -> tree.make(treePath(path), kind, mode & FileAttributes.MODE_BITS));
  }

  @Override
  public int rmdir(String path) {
    return run(
        "rmdir",
        path,
        () -> {
          tree.removeFolder(treePath(path));
          inodes.removed(treePath(path));
        });
  }

  @Override
  public int unlink(String path) {
    return run(
        "unlink",
        path,
        () -> {
          tree.remove(treePath(path));
          inodes.removed(treePath(path));
        });
  }

  @Override
  public int rename(String from, String to, int flags) {
    if ((flags & ~RENAME_NOREPLACE) != 0) {
      return -EINVAL.number();
    }
    return run(
        "rename",
        from,
        () -> {
          if (HIDDEN.matcher(to).matches()) {
            tree.removeOpen(treePath(from), treePath(to));
          } else {
            tree.rename(treePath(from), treePath(to));
          }
          inodes.renamed(treePath(from), treePath(to));
        });
  }

  @Override
  public int statfs(String path, Statvfs facts) {
    return run(
        "statfs",
        path,
        () -> {
          // The tree only knows its free space, so that is reported as the total size too.
          long blocks = tree.freeBytes() / STATFS_BLOCK_BYTES;
          facts.setBsize(STATFS_BLOCK_BYTES);
          facts.setFrsize(STATFS_BLOCK_BYTES);
          facts.setBlocks(blocks);
          facts.setBfree(blocks);
          facts.setBavail(blocks);
          facts.setNameMax(NAME_BYTES);
        });
  }

  /// Converts a libfuse path to a path in the tree, by removing the leading slash.
  private static String treePath(String path) {
    if (path.equals(NO_PATH)) {
      throw ESTALE.errnoException();
    }
    return path.substring(1);
  }

  private int run(String operation, String path, Runnable call) {
    return resultOrErrno(
        operation,
        path,
        () -> {
          call.run();
          return 0;
        });
  }

  /// Returns the result of `call`, or a negative error number if it throws.
  private int resultOrErrno(String operation, String path, IntSupplier call) {
    try (var _ = slowRequests.begin(operation, () -> path)) {
      return call.getAsInt();
    } catch (Errno.ErrnoException e) {
      return -e.errno().number();
    } catch (MillraceException e) {
      onFailure.accept(e);
      return -Errno.of(e.code()).number();
    } catch (RuntimeException | Error e) {
      onFailure.accept(
          new MillraceException(
              ErrorCode.BUG, "'" + Text.printable(path) + "': " + e + ": please report it", e));
      return -EIO.number();
    }
  }
}
