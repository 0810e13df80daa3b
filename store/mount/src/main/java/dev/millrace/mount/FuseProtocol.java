package dev.millrace.mount;

import static dev.millrace.mount.FuseMessages.fileName;

import dev.millrace.mount.FileTree.Handle;
import dev.millrace.mount.FuseMessages.Description;
import dev.millrace.mount.InodeTree.Node;
import dev.millrace.mount.SharedInodes.Location;
import java.nio.ByteBuffer;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/// Serves the requests of the FUSE kernel protocol from the trees of an [InodeMount]. Thread-safe.
///
/// The kernel refers to a file or folder by a 64-bit *node id*. Its upper 32 bits are the number of
/// a tree, and its lower 32 bits are an inode in that tree. Tree number 0 stands for the mount's
/// root, which is either a tree itself or holds the others. The node id of one of the
/// [SharedInodes] belongs to no tree, so a request for it goes to the tree of the calling process.
///
/// Locks, named pipes and sockets need no code, because the kernel implements them itself. A
/// request that isn't implemented here gets ENOSYS, and the kernel then stops sending requests of
/// that type. Extended attributes are therefore unsupported, and in most mounts, `fsync` and
/// `close` only flush cached writes.
///
/// A request is a header, followed by a structure that depends on the opcode, and then any file
/// names. The numeric offsets and most constants in this class come from `linux/fuse.h`.
final class FuseProtocol {
  static final int MAX_WRITE_BYTES = 1 << 20;
  private static final int PAGE_BYTES = 4096;

  /// The size of a buffer that holds any request or response.
  static final int BUFFER_BYTES = MAX_WRITE_BYTES + PAGE_BYTES;

  private static final int IN_HEADER_BYTES = 40;
  private static final int OUT_HEADER_BYTES = 16;
  private static final int WRITE_IN_BYTES = 40;

  /// From this version of the protocol (Linux 6.6) on, a direct write invalidates the page cache.
  private static final int COHERENT_DIRECT_WRITES = 39;

  private static final int FATTR_MODE = 1;
  private static final int FATTR_UID = 2;
  private static final int FATTR_GID = 4;
  private static final int FATTR_SIZE = 8;
  private static final int FATTR_MTIME = 32;
  private static final int FATTR_FH = 64;
  private static final int FATTR_MTIME_NOW = 256;
  private static final int FATTR_CTIME = 1024;
  private static final int FOPEN_DIRECT_IO = 1;
  private static final int FOPEN_KEEP_CACHE = 2;
  private static final int FUSE_WRITE_CACHE = 1;
  private static final int O_ACCMODE = 3;
  private static final int O_RDONLY = 0;
  private static final int O_WRONLY = 1;
  private static final int O_EXCL = 0200;
  private static final int O_TRUNC = 01000;
  private static final int O_APPEND = 02000;
  private static final int FMODE_EXEC = 040;
  private static final int RENAME_NOREPLACE = 1;

  /// The permission bits and the sticky bit. Set-user-id and set-group-id bits are dropped.
  private static final int MODE_BITS = 01777;

  private static final Entry MOUNT_ROOT = new Entry(Entry.Kind.FOLDER, 0, Instant.EPOCH, 0555, 1);

  private final Owner owner;
  private final MountOptions options;
  private final SlowRequests slowRequests;
  private final Consumer<Throwable> onBug;
  private final MountedTrees trees;
  private final SharedInodes shared;

  /// The listings of open folders, keyed by handle. A listing is a snapshot, which is only
  /// refreshed when the program reads the folder from the start again.
  private final Map<Long, List<Map.Entry<String, Node>>> listings = new ConcurrentHashMap<>();

  /// Whether files that are open only for writing bypass the page cache.
  private volatile boolean directWrites;

  /// @param owner the user and group that all files are reported to belong to
  /// @param onBug receives unexpected exceptions, for which the program gets EIO
  FuseProtocol(
      MountedTrees trees,
      Owner owner,
      MountOptions options,
      Consumer<Throwable> onBug,
      SlowRequests slowRequests) {
    this.trees = trees;
    this.options = options;
    this.shared = trees.shared();
    this.slowRequests = slowRequests;
    this.owner = owner;
    this.onBug = onBug;
  }

  SlowRequests slowRequests() {
    return slowRequests;
  }

  /// Whether a request is a write that belongs in the [WriteQueues].
  boolean isQueued(ByteBuffer request) {
    return options.cachesWrites() && FuseOpcode.of(request.getInt(4)) == FuseOpcode.WRITE;
  }

  /// Describes a WRITE request, which `run` performs.
  WriteQueues.Write queued(ByteBuffer request, Runnable run) {
    long handle = request.getLong(IN_HEADER_BYTES);
    long offset = request.getLong(IN_HEADER_BYTES + 8);
    int length = request.getInt(IN_HEADER_BYTES + 16);
    return new WriteQueues.Write(
        request.getLong(16), offset, () -> trees.isEarlyWrite(handle, offset, length), run);
  }

  /// Replaces the request in `buffer` with its response, and returns the response's length, or 0 if
  /// the request needs no response.
  int handle(ByteBuffer buffer) {
    // A request's header starts with the length (offset 0), opcode (4), request id (8) and node id
    // (16). A response's header has the length (0), negated error number (4) and request id (8).
    FuseOpcode opcode = FuseOpcode.of(buffer.getInt(4));
    var request = new Request(buffer);
    int error = 0;
    try (var _ = slowRequests.begin(opcode.label(), request::path)) {
      request.run(opcode);
    } catch (Errno.ErrnoException e) {
      error = e.errno().number();
    } catch (RuntimeException | Error e) {
      onBug.accept(e);
      error = Errno.EIO.number();
    }
    if (!opcode.needsResponse()) {
      return 0;
    }
    int length = error == 0 ? request.out.position() : OUT_HEADER_BYTES;
    buffer.putInt(0, length).putInt(4, -error); // The request id is already in place.
    return length;
  }

  private static int treeNumber(long nodeId) {
    return (int) (nodeId >>> Integer.SIZE);
  }

  static long nodeId(int tree, int inode) {
    return (long) tree << Integer.SIZE | Integer.toUnsignedLong(inode);
  }

  static boolean isShared(long nodeId) {
    return treeNumber(nodeId) == SharedInodes.TREE;
  }

  private static long serialNumber(int tree, Node node) {
    return node.key()
        .map(SharingKey::serialNumber)
        .orElse(node.serialNumber().orElse(nodeId(tree, node.number())));
  }

  /// Describes a tree's file or folder, which the kernel knows as `nodeId`.
  private Description describe(long nodeId, int tree, Node node) {
    if (isShared(nodeId) && shared.owner(nodeId).filter(it -> it.tree() == tree).isEmpty()) {
      return describeShared(nodeId);
    }
    return new Description(nodeId, serialNumber(tree, node), node.entry(), options.cacheSeconds());
  }

  /// Describes a shared inode that hasn't been taken over. If that can still happen, the kernel
  /// must ask every time, because the name then leads to another inode in all other trees.
  private Description describeShared(long nodeId) {
    SharingKey key = shared.key(nodeId);
    return new Description(
        nodeId, key.serialNumber(), key.entry(), key.readOnly() ? options.cacheSeconds() : 0);
  }

  private Description describeMountRoot(long nodeId) {
    return new Description(nodeId, nodeId, MOUNT_ROOT, options.cacheSeconds());
  }

  /// One request. The response overwrites it, so all arguments must be read first.
  private final class Request {
    private final ByteBuffer in;
    private final ByteBuffer out;
    private final long nodeId;
    private final int thread;

    /// The tree and inode that the request is for, once [#target] has found them.
    private @Nullable Location target;

    Request(ByteBuffer buffer) {
      this.nodeId = buffer.getLong(16);
      this.thread = buffer.getInt(32);
      this.in = buffer.position(IN_HEADER_BYTES);
      this.out = buffer.duplicate().order(buffer.order()).clear().position(OUT_HEADER_BYTES);
    }

    void run(FuseOpcode opcode) {
      switch (opcode) {
        case INIT -> init();
        case LOOKUP -> lookUp(fileName(in));
        case FORGET -> forget(nodeId, in.getLong());
        case BATCH_FORGET -> forgetMany();
        case GETATTR -> attributes();
        case SETATTR -> setAttributes();
        case ACCESS -> {
          supportIf(options.isPrivate());
          access(in.getInt());
        }
        case STATFS -> FuseMessages.statfsOut(out, freeBytes());
        case READLINK -> out.put(tree().readLink(inode()));
        case SYMLINK ->
            replyWithEntry(tree().makeSymlink(inode(), fileName(in), FuseMessages.text(in)));
        case MKNOD -> makeSpecial();
        case MKDIR ->
            replyWithEntry(make(Entry.Kind.FOLDER, /* mode= */ intAt(0), /* nameOffset= */ 8));
        case CREATE -> create();
        case LINK -> link(in.getLong());
        case UNLINK -> tree().remove(inode(), fileName(in));
        case RMDIR -> tree().removeFolder(inode(), fileName(in));
        case RENAME -> rename(/* flags= */ 0, /* nameOffset= */ 8);
        case RENAME2 -> rename(/* flags= */ intAt(8), /* nameOffset= */ 16);
        case OPEN -> open(in.getInt());
        case READ -> read();
        case WRITE -> write();
        case FALLOCATE ->
            Allocation.apply(
                file(),
                /* mode= */ intAt(24),
                /* offset= */ longAt(8),
                /* length= */ longAt(16),
                this::freeBytes);
        case FLUSH -> publishedFile().flush();
        case FSYNC -> publishedFile().sync();
        case COPY_FILE_RANGE -> copyRange();
        case RELEASE -> trees.close(longAt(0));
        case OPENDIR -> openFolder();
        case READDIR -> list();
        case RELEASEDIR -> listings.remove(longAt(0));
        default -> throw Errno.ENOSYS.errnoException();
      }
    }

    /// Tells the kernel to stop sending a type of request that this mount has no use for.
    private static void supportIf(boolean needed) {
      if (!needed) {
        throw Errno.ENOSYS.errnoException();
      }
    }

    /// Reads a 32-bit field of the request, at an offset from the end of the header.
    private int intAt(int offset) {
      return in.getInt(IN_HEADER_BYTES + offset);
    }

    private long longAt(int offset) {
      return in.getLong(IN_HEADER_BYTES + offset);
    }

    /// The path of the file, or for a request that has a name, of its folder.
    String path() {
      return isShared(nodeId)
          ? shared.describe(nodeId)
          : trees.find(treeNumber(nodeId)).map(tree -> tree.describe((int) nodeId)).orElse("");
    }

    /// Whether the request is for a root that only holds other trees.
    private boolean inMountRoot() {
      return treeNumber(nodeId) == 0 && trees.find(0).isEmpty();
    }

    private Location target() {
      if (target == null) {
        target =
            isShared(nodeId)
                ? shared.locate(nodeId, trees.treeOf(thread))
                : new Location(treeNumber(nodeId), (int) nodeId);
      }
      return target;
    }

    /// Returns the request's tree. Fails for the mount's root, and if the tree has been removed.
    private InodeTree tree() {
      if (inMountRoot()) {
        throw Errno.EACCES.errnoException();
      }
      return trees.get(target().tree());
    }

    private int inode() {
      return target().inode();
    }

    private long freeBytes() {
      int tree = isShared(nodeId) ? trees.treeOf(thread).orElse(0) : treeNumber(nodeId);
      return tree == 0 && trees.find(0).isEmpty() ? 0 : trees.get(tree).freeBytes();
    }

    /// Returns the inode of a second node id in the request, which must be in the same tree.
    private int inSameTree(long otherNodeId) {
      if (treeNumber(otherNodeId) != treeNumber(nodeId)) {
        throw Errno.EXDEV.errnoException();
      }
      return (int) otherNodeId;
    }

    /// Returns the open file whose handle is the request's first field.
    private Handle file() {
      return trees.file(longAt(0));
    }

    private Handle publishedFile() {
      supportIf(options.publishesWrites());
      return file();
    }

    private void init() {
      int minorVersion = intAt(4);
      // With the write-back cache, a direct write wouldn't advance the file's modification time.
      directWrites =
          minorVersion >= COHERENT_DIRECT_WRITES && options.cache() == MountOptions.Cache.ALL;
      FuseMessages.initOut(
          out, options, minorVersion, /* readAheadBytes= */ intAt(8), /* offered= */ intAt(12));
    }

    private void lookUp(String name) {
      if (inMountRoot()) {
        int number = trees.number(name);
        InodeTree tree = trees.find(number).orElseThrow(Errno.ENOENT::errnoException);
        Node root = tree.stat(InodeTree.ROOT);
        FuseMessages.entryOut(out, describe(nodeId(number, root.number()), number, root), owner);
        return;
      }
      // For a missing name, node id 0 lets the kernel cache the miss. The response must still
      // contain attributes, so it gets those of MOUNT_ROOT, which the kernel ignores.
      tree()
          .lookUp(inode(), name)
          .ifPresentOrElse(
              this::replyWithEntry, () -> FuseMessages.entryOut(out, describeMountRoot(0), owner));
    }

    private void replyWithEntry(Node node) {
      var file = new Location(treeNumber(nodeId), node.number());
      long id = nodeId(file.tree(), file.inode());
      if (node.key().isPresent()) {
        if (!shared.wasLookedUp(file)) {
          // Sharing needs the callers' mount tables, which a worker may be unable to read.
          shared.addLookup(file, node.key().get(), !CallerMounts.topFolders(thread).isEmpty());
        }
        id = shared.nodeId(file).orElse(id);
      }
      FuseMessages.entryOut(out, describe(id, file.tree(), node), owner);
    }

    private void forget(long forgotten, long references) {
      // A tree keeps the references to a shared inode until it is removed.
      trees.find(treeNumber(forgotten)).ifPresent(tree -> tree.forget((int) forgotten, references));
    }

    /// Handles BATCH_FORGET: a count, padded to 8 bytes, and then that many pairs of a node id and
    /// the number of references to it that the kernel has dropped.
    private void forgetMany() {
      in.position(IN_HEADER_BYTES + Long.BYTES);
      for (int left = intAt(0); left > 0; left--) {
        forget(in.getLong(), in.getLong());
      }
    }

    private void attributes() {
      Description description;
      if (inMountRoot()) {
        description = describeMountRoot(nodeId);
      } else if (!isShared(nodeId)) {
        description = describe(nodeId, treeNumber(nodeId), tree().stat(inode()));
      } else {
        // All callers must get the same attributes, because the kernel keeps one copy.
        description =
            shared
                .owner(nodeId)
                .map(it -> describe(nodeId, it.tree(), trees.get(it.tree()).stat(it.inode())))
                .orElseGet(() -> describeShared(nodeId));
      }
      FuseMessages.attrOut(out, description, owner);
    }

    /// Handles SETATTR. The numeric offsets are those of `struct fuse_setattr_in`: the handle at 8,
    /// size at 16, mtime at 40 with its nanoseconds at 60, mode at 68, uid at 76 and gid at 80.
    private void setAttributes() {
      int validFields = intAt(0);
      if (isShared(nodeId) && keepsSharedTime(validFields)) {
        attributes();
        return;
      }
      InodeTree tree = tree();
      // The `FATTR_` bits say which attributes to set. The owner and group can't be changed.
      if (((validFields & FATTR_UID) != 0 && intAt(76) != owner.user())
          || ((validFields & FATTR_GID) != 0 && intAt(80) != owner.group())) {
        throw Errno.EPERM.errnoException();
      }
      trees.beforeChange(nodeId, target());
      if ((validFields & FATTR_SIZE) != 0) {
        trees.requireNoStaleHandles(target());
        // With a file handle (`ftruncate`), the permission was checked when the file was opened.
        if ((validFields & FATTR_FH) == 0) {
          tree.requireAccess(inode(), InodeTree.WRITE);
        }
        if ((validFields & FATTR_FH) != 0 && options.publishesWrites()) {
          trees.file(longAt(8)).resize(longAt(16));
        } else {
          tree.resize(inode(), longAt(16));
        }
      }
      if ((validFields & FATTR_MODE) != 0) {
        tree.setMode(inode(), intAt(68) & MODE_BITS);
      }
      if ((validFields & FATTR_MTIME_NOW) != 0) {
        tree.setModified(inode(), Optional.empty());
      } else if ((validFields & FATTR_MTIME) != 0) {
        // The store keeps times as nanoseconds in 64 bits. A time outside that range is clamped
        // rather than rejected, as on local file systems.
        long limit = Long.MAX_VALUE / 1_000_000_000 - 1;
        long seconds = Math.clamp(longAt(40), -limit, limit);
        tree.setModified(inode(), Optional.of(Instant.ofEpochSecond(seconds, intAt(60))));
      }
      attributes();
    }

    /// Whether a SETATTR only repeats a shared file's time, as the kernel's own does after a
    /// rename.
    private boolean keepsSharedTime(int validFields) {
      Instant stored = shared.key(nodeId).entry().modified();
      return (validFields & ~FATTR_FH) == (FATTR_MTIME | FATTR_CTIME)
          && longAt(40) == stored.getEpochSecond()
          && intAt(60) == stored.getNano()
          && shared.owner(nodeId).isEmpty();
    }

    private void access(int permissions) {
      if (!inMountRoot()) {
        tree().requireAccess(inode(), permissions);
      }
    }

    /// Creates a file, folder, pipe or socket with the name in the request.
    ///
    /// @param nameOffset the size of the request structure, which precedes the name
    private Node make(Entry.Kind kind, int mode, int nameOffset) {
      in.position(IN_HEADER_BYTES + nameOffset);
      return tree().make(inode(), fileName(in), kind, mode & MODE_BITS);
    }

    /// Handles MKNOD, which may create a regular file, a pipe or a socket, but not a device.
    private void makeSpecial() {
      int mode = intAt(0);
      for (Entry.Kind kind : List.of(Entry.Kind.FILE, Entry.Kind.PIPE, Entry.Kind.SOCKET)) {
        if (FuseMessages.type(kind) == (mode & FuseMessages.TYPE_BITS)) {
          replyWithEntry(make(kind, mode, /* nameOffset= */ 16));
          return;
        }
      }
      throw Errno.EPERM.errnoException();
    }

    private void create() {
      int flags = intAt(0);
      int mode = intAt(4) & MODE_BITS;
      in.position(IN_HEADER_BYTES + 16);
      InodeTree.Created file =
          tree().createFile(inode(), fileName(in), mode, (flags & (O_TRUNC | O_EXCL)) == 0);
      long handle =
          trees.addCreated(nodeId(treeNumber(nodeId), file.node().number()), file.handle());
      replyWithEntry(file.node());
      opened(handle, flags);
    }

    private void link(long linked) {
      int file;
      if (isShared(linked)) {
        Location location = shared.locate(linked, OptionalInt.of(treeNumber(nodeId)));
        trees.beforeChange(linked, location);
        file = location.inode();
      } else {
        file = inSameTree(linked);
      }
      replyWithEntry(tree().link(file, inode(), fileName(in)));
    }

    /// Handles a rename. The request's structure starts with the target folder's node id, and is
    /// followed by the old and the new name.
    private void rename(int flags, int nameOffset) {
      if ((flags & ~RENAME_NOREPLACE) != 0) {
        throw Errno.EINVAL.errnoException();
      }
      in.position(IN_HEADER_BYTES + nameOffset);
      tree().rename(inode(), fileName(in), inSameTree(longAt(0)), fileName(in));
    }

    private void open(int flags) {
      boolean truncate = (flags & O_TRUNC) != 0;
      // Opening a program in order to execute it (FMODE_EXEC) needs no read permission.
      boolean reads = (flags & O_ACCMODE) != O_WRONLY && (flags & FMODE_EXEC) == 0;
      boolean writes = (flags & O_ACCMODE) != O_RDONLY || truncate;
      tree().requireAccess(inode(), (reads ? InodeTree.READ : 0) | (writes ? InodeTree.WRITE : 0));
      opened(trees.open(nodeId, target(), writes, truncate), flags);
    }

    /// Writes the handle of an open file to the response. A file that is open only for writing
    /// can't be memory-mapped, so its writes can bypass the page cache.
    private void opened(long number, int flags) {
      boolean direct =
          (directWrites && (flags & O_ACCMODE) == O_WRONLY)
              || trees.file(number).bypassesPageCache();
      // The kernel may keep its cached pages, unless the file has just been truncated.
      int caching = options.cacheSeconds() > 0 && (flags & O_TRUNC) == 0 ? FOPEN_KEEP_CACHE : 0;
      out.putLong(number).putInt(caching | (direct ? FOPEN_DIRECT_IO : 0)).putInt(0);
    }

    /// Handles READ. As in WRITE and READDIR, the file offset is at 8 and the size at 16.
    private void read() {
      ByteBuffer target = out.slice(OUT_HEADER_BYTES, intAt(16));
      file().read(target, longAt(8));
      out.position(OUT_HEADER_BYTES + target.position());
    }

    /// Handles WRITE, which has its own flags at 20, and those of the open file at 32.
    private void write() {
      int length = intAt(16);
      ByteBuffer source = in.slice(IN_HEADER_BYTES + WRITE_IN_BYTES, length);
      if ((intAt(20) & FUSE_WRITE_CACHE) != 0) {
        file().writeBack(source, longAt(8));
      } else if (options.publishesWrites() && (intAt(32) & O_APPEND) != 0) {
        file().append(source);
      } else {
        file().write(source, longAt(8));
      }
      out.putInt(length).putInt(0);
    }

    /// Handles COPY_FILE_RANGE, which has the source's handle and offset at 0 and 8, the target's
    /// at 24 and 32, the length at 40 and flags at 48. After ENOTSUP, the kernel copies the bytes
    /// itself.
    private void copyRange() {
      Handle source = publishedFile();
      if (longAt(8) != longAt(32) || longAt(48) != 0) {
        throw Errno.ENOTSUP.errnoException();
      }
      long length = Math.min(longAt(40), Integer.MAX_VALUE);
      out.putInt((int) trees.file(longAt(24)).copyFrom(source, longAt(32), length)).putInt(0);
    }

    private void openFolder() {
      access(InodeTree.READ);
      out.putLong(trees.newHandleNumber()).putLong(0);
    }

    /// Handles READDIR, writing as many entries as fit. The offset is an index into the listing.
    /// The mount's root appears empty, so that a sandbox can't discover the other trees.
    private void list() {
      long handle = longAt(0);
      long offset = longAt(8);
      out.limit(OUT_HEADER_BYTES + intAt(16));
      List<Map.Entry<String, Node>> names = listings.get(handle);
      if (names == null || offset == 0) {
        names = inMountRoot() ? List.of() : tree().list(inode());
        listings.put(handle, names);
      }
      for (int i = Math.clamp(offset, 0, names.size()); i < names.size(); i++) {
        Node node = names.get(i).getValue();
        long id = serialNumber(treeNumber(nodeId), node);
        if (!FuseMessages.dirent(out, id, i + 1L, names.get(i).getKey(), node.entry().kind())) {
          return;
        }
      }
    }
  }
}
