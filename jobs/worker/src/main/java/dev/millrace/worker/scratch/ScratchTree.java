package dev.millrace.worker.scratch;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import dev.millrace.base.Clock;
import dev.millrace.base.ErrorCode;
import dev.millrace.base.MillraceException;
import dev.millrace.base.Text;
import dev.millrace.mount.Entry;
import dev.millrace.mount.Errno;
import dev.millrace.mount.FileTree;
import dev.millrace.mount.InodeTree;
import dev.millrace.mount.RandomReadCache;
import dev.millrace.mount.SharingKey;
import dev.millrace.program.StoredFile;
import java.io.ByteArrayOutputStream;
import java.time.Instant;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Consumer;
import java.util.function.IntConsumer;
import org.jspecify.annotations.Nullable;

/// The writable file system that one command sees through FUSE. Names and attributes are kept in
/// memory, and the FUSE methods identify files and folders by inode number.
///
/// Files and folders from the store can be *attached* (mounted) before the command starts. The
/// stored entry is then the inode's `origin`, from which it is loaded on first use. Until then,
/// `attributesPending` is set for its mode and time, and `contentsPending` for a folder's listing
/// or a link's target. An attachment point and the folders above it are `pinned`, which means that
/// they can't be removed or renamed.
///
/// Thread-safe. The tree's lock is never held while a [FileContent] is read or changed, so a slow
/// transfer delays only the programs that use that file.
public final class ScratchTree implements InodeTree, AutoCloseable {
  private static final int HANDLE_BYTES = 128;
  private static final int ALL_PERMISSIONS = 0777;

  /// The mode of `/tmp`. It includes the sticky bit, because some programs, such as Ruby, refuse a
  /// world-writable temporary folder without it.
  private static final int TEMPORARY_MODE = 01777;

  private static final int FOLDER_MODE = 0755;

  /// The position of the owner's `rwx` bits in a mode. Only these bits are checked.
  private static final int OWNER_SHIFT = 6;

  private final ScratchSpace space;
  private final RandomReadCache cache;
  private final Upload.Source uploads;
  private final TreeClock clock;

  /// Changed only under the tree's lock. [#describe] reads it without that lock.
  private final Map<Integer, Inode> inodes = new ConcurrentHashMap<>();

  private final Set<SharingKey> sharingKeys = ConcurrentHashMap.newKeySet();

  /// The number of existing files and links that were created in writable attachments.
  @GuardedBy("this")
  private int newFiles;

  @GuardedBy("this")
  private IntConsumer newFileCheck = _ -> {};

  @GuardedBy("this")
  private int lastNumber;

  @GuardedBy("this")
  private @Nullable MissedPaths missed;

  private final TreeWrites treeWrites = new TreeWrites();

  ScratchTree(ScratchSpace space, RandomReadCache cache, Upload.Source uploads, Clock clock) {
    this.space = space;
    this.cache = cache;
    this.uploads = uploads;
    this.clock = new TreeClock(clock);
    // The first inode is the root. It counts as having one name, so that it is never dropped.
    newPlaceholder().links = 1;
  }

  private Inode newPlaceholder() {
    Inode folder = newInode(Entry.Kind.FOLDER, TEMPORARY_MODE, now());
    folder.placeholder = true;
    return folder;
  }

  /// Starts recording the [MissedPaths] in placeholder folders.
  public synchronized void recordMisses() {
    missed = new MissedPaths(space);
  }

  private synchronized Inode newInode(Entry.Kind kind, int mode, Instant modified) {
    if (lastNumber == Integer.MAX_VALUE) {
      throw Errno.ENOSPC.errnoException();
    }
    int number = ++lastNumber;
    Inode inode = new Inode(number, kind, mode, modified, new FileContent(space, number));
    inodes.put(number, inode);
    return inode;
  }

  private Inode newInode(TreeEntry stored, boolean readOnly) {
    // The mode and time are placeholders until `withAttributesLoaded` reads them.
    Inode inode = newInode(stored.kind(), /* mode= */ 0, Instant.EPOCH);
    inode.origin = stored;
    inode.readOnly = readOnly;
    inode.published = !readOnly;
    inode.attributesPending = true;
    inode.contentsPending = inode.kind != Entry.Kind.FILE;
    if (inode.kind != Entry.Kind.FOLDER) {
      inode.content.initFromStored(stored);
    }
    // If two binds show the same file, they are separate copies, so only the first can share it.
    inode.sharingKey = stored.sharingKey(readOnly).filter(sharingKeys::add);
    return inode;
  }

  private synchronized Inode withAttributesLoaded(Inode inode) {
    if (inode.attributesPending) {
      Entry stored = space.withStore(Objects.requireNonNull(inode.origin)::entry);
      inode.mode = stored.mode();
      inode.modified = stored.modified();
      inode.attributesPending = false;
    }
    return inode;
  }

  private Instant now() {
    return clock.now();
  }

  /// Shows a stored file or folder at an absolute path, in place of whatever is there. As with a
  /// mount point, programs can't remove or rename it. Attach outer paths before inner ones.
  public synchronized void attach(String path, TreeEntry stored, boolean writable) {
    Inode inode = newInode(stored, /* readOnly= */ !writable);
    if (writable) {
      // The sandbox may mount this very file, and a mount can't move to another inode.
      inode.sharingKey = Optional.empty();
    }
    attach(path, inode);
  }

  /// Like [#attach], for an empty folder.
  public synchronized void attachEmpty(String path) {
    attach(path, newPlaceholder());
  }

  @GuardedBy("this")
  private void attach(String path, Inode inode) {
    List<String> names = Inode.names(path);
    Inode folder = inode(ROOT);
    for (String name : names.subList(0, names.size() - 1)) {
      Inode inner = children(folder).get(name);
      folder = inner == null ? addFolder(folder, name) : inner;
      if (folder.kind != Entry.Kind.FOLDER) {
        throw MillraceException.invalid(
            "mount point '%s': '%s' is a file or a link, not a folder: choose another path"
                .formatted(Text.printable(path), Text.printable(folder.path())));
      }
      folder.pinned = true;
    }
    inode.pinned = true;
    add(folder, names.getLast(), inode);
  }

  /// Creates the missing folders of an absolute path. It stops at a link or a file.
  public synchronized void makeFolders(String path) {
    Inode folder = inode(ROOT);
    for (String name : Inode.names(path)) {
      Inode inner = children(folder).get(name);
      folder = inner == null ? addFolder(folder, name) : inner;
      if (folder.kind != Entry.Kind.FOLDER) {
        return;
      }
    }
  }

  @GuardedBy("this")
  private Inode addFolder(Inode parent, String name) {
    Inode folder = newInode(Entry.Kind.FOLDER, FOLDER_MODE, now());
    folder.readOnly = parent.readOnly;
    folder.placeholder = parent.placeholder;
    folder.published = parent.published;
    add(parent, name, folder);
    return folder;
  }

  /// The root folder, for reading the tree without its mount.
  public synchronized TreeEntry root() {
    return new InodeView(this, inode(ROOT));
  }

  synchronized Entry entry(Inode inode) {
    return withAttributesLoaded(inode).entry();
  }

  synchronized Map<String, Inode> copyOfChildren(Inode folder) {
    return new LinkedHashMap<>(children(folder));
  }

  synchronized Optional<Inode> child(Inode folder, String name) {
    return Optional.ofNullable(children(folder).get(name));
  }

  /// A folder can't have changed if its listing was never loaded, and a link's target never
  /// changes.
  synchronized Optional<StoredFile> unchangedOrigin(Inode inode) {
    return Optional.ofNullable(
        inode.contentsPending || inode.kind == Entry.Kind.LINK ? inode.origin : null);
  }

  @GuardedBy("this")
  private Inode inode(int number) {
    Inode inode = inodes.get(number);
    if (inode == null) {
      throw Errno.ESTALE.errnoException();
    }
    return withAttributesLoaded(inode);
  }

  @GuardedBy("this")
  private Map<String, Inode> children(Inode folder) {
    if (folder.contentsPending) {
      var stored = space.withStore(Objects.requireNonNull(folder.origin)::children);
      folder.contentsPending = false;
      stored.forEach((name, entry) -> add(folder, name, newInode(entry, folder.readOnly)));
    }
    return folder.children;
  }

  /// Links an inode under a name, and returns the inode that previously had that name, if any.
  @GuardedBy("this")
  private @Nullable Inode add(Inode folder, String name, Inode inode) {
    space.takeHeap(inode.heapBytes(name));
    Inode replaced = children(folder).containsKey(name) ? unlink(folder, name) : null;
    folder.children.put(name, inode);
    inode.links++;
    inode.parent = folder;
    inode.name = name;
    return replaced;
  }

  @GuardedBy("this")
  private Inode unlink(Inode folder, String name) {
    Inode inode = Objects.requireNonNull(folder.children.remove(name));
    space.releaseHeap(inode.heapBytes(name));
    if (--inode.links == 0 && inode.counted) {
      newFiles--;
    }
    dropIfForgotten(inode);
    return inode;
  }

  /// Removes an inode from the table once it has no name and the kernel no longer refers to it.
  @GuardedBy("this")
  private void dropIfForgotten(Inode inode) {
    if (inode.links == 0 && inode.references <= 0) {
      inodes.remove(inode.number);
    }
  }

  /// Frees a file's bytes once it has no name and no open handle. Call this without the tree's
  /// lock.
  private void freeIfUnused(@Nullable Inode inode) {
    if (inode != null && isUnused(inode)) {
      inode.content.resize(0);
    }
  }

  private synchronized boolean isUnused(Inode inode) {
    return inode.links == 0 && inode.handles == 0;
  }

  /// A program can still reach a deleted file if it looked up the name just before. The bytes are
  /// gone by then, and reading none would leave zeros in the pages that other steps share.
  private Inode requireNotFreed(Inode inode) {
    if (isUnused(inode)) {
      throw Errno.ENOENT.errnoException();
    }
    return inode;
  }

  /// Counts that the inode is being returned to the kernel, which releases it with `forget`.
  private Node addKernelReference(Inode inode) {
    withAttributesLoaded(inode).references++;
    return node(inode);
  }

  private static Node node(Inode inode) {
    return new Node(inode.number, inode.entry(), inode.sharingKey, OptionalLong.empty());
  }

  @Override
  public synchronized Optional<Node> lookUp(int folder, String name) {
    Inode parent = inode(folder);
    Inode found = children(parent).get(name);
    if (found == null && missed != null && parent.placeholder) {
      if (!name.startsWith(MissedPaths.REPORT_PREFIX)) {
        missed.add(parent.path() + "/" + name);
        // The kernel would cache an empty result, and hide the next lookup.
        throw Errno.ENOENT.errnoException();
      }
      found = create(parent, name, Entry.Kind.FILE, ALL_PERMISSIONS, /* target= */ "");
      found.content.write(missed.drain(), 0, Optional::empty);
    }
    return Optional.ofNullable(found).map(this::addKernelReference);
  }

  @Override
  public synchronized void forget(int number, long references) {
    Inode inode = inodes.get(number);
    if (inode != null) {
      inode.references -= references;
      dropIfForgotten(inode);
    }
  }

  @Override
  public synchronized Node stat(int inode) {
    return node(inode(inode));
  }

  @Override
  public synchronized List<Integer> cachedInodes() {
    return inodes.values().stream()
        .filter(inode -> inode.references > 0 && inode.kind != Entry.Kind.FOLDER)
        .map(inode -> inode.number)
        .toList();
  }

  @Override
  public String describe(int inode) {
    return Optional.ofNullable(inodes.get(inode)).map(Inode::path).orElse("");
  }

  @Override
  public synchronized List<Map.Entry<String, Node>> list(int number) {
    Inode folder = inode(number);
    if (missed != null && folder.placeholder) {
      missed.add(folder.path() + "/");
    }
    Map<String, Node> names = new LinkedHashMap<>();
    names.put(".", node(folder));
    names.put("..", node(folder.parent));
    children(folder).forEach((name, inode) -> names.put(name, node(inode)));
    return List.copyOf(names.entrySet());
  }

  @Override
  public synchronized byte[] readLink(int inode) {
    return target(inode(inode));
  }

  synchronized byte[] target(Inode link) {
    if (link.contentsPending) {
      TreeEntry stored = Objects.requireNonNull(link.origin);
      link.target =
          space.withStore(() -> {
            var bytes = new ByteArrayOutputStream();
            stored.transferTo(0, stored.sizeBytes(), bytes);
            return bytes.toString(UTF_8);
          });
      link.contentsPending = false;
    }
    return link.target.getBytes(UTF_8);
  }

  @Override
  public synchronized void requireAccess(int number, int permissions) {
    Inode inode = (permissions & WRITE) == 0 ? inode(number) : requireWritable(number);
    if ((inode.mode >> OWNER_SHIFT & permissions) != permissions) {
      throw Errno.EACCES.errnoException();
    }
  }

  private synchronized Inode requireWritable(int number) {
    Inode inode = inode(number);
    if (inode.readOnly) {
      throw Errno.EROFS.errnoException();
    }
    if (inode.kind == Entry.Kind.FOLDER) {
      // Load the listing now. `storedEquivalent` reports a folder whose listing was never loaded as
      // unchanged, and this one may be about to change.
      var _ = children(inode);
    }
    return inode;
  }

  /// Returns a folder in which the program may add or remove names, and updates its time.
  @GuardedBy("this")
  private Inode changeFolder(int number) {
    requireAccess(number, WRITE | EXECUTE);
    Inode folder = inode(number);
    folder.modified = now();
    return folder;
  }

  @Override
  public FileTree.Handle open(int number, boolean writes, boolean truncate) {
    if (truncate) {
      resize(number, 0);
    }
    synchronized (this) {
      Inode file = requireNotFreed(inode(number));
      space.takeHeap(HANDLE_BYTES);
      file.handles++;
      if (writes) {
        treeWrites.onOpened();
        file.timeFromKernel = false;
      }
      // A workflow step reports which stored files it has read. A file that is opened with
      // truncation doesn't count, because the command never sees its stored bytes.
      if (truncate) {
        file.origin = null;
      } else if (file.origin != null) {
        file.origin.noteOpened();
      }
      return new OpenFile(this, file, space, cache, writes);
    }
  }

  /// Closes one handle of a file. After the last one, the file's upload is finished, or its bytes
  /// are freed if it has been deleted.
  void onHandleClosed(Inode file) {
    boolean last;
    synchronized (this) {
      space.releaseHeap(HANDLE_BYTES);
      last = --file.handles == 0;
    }
    if (last) {
      freeIfUnused(file);
      var _ = space.withStore(file.content::finishUploadAndGetStored);
    }
  }

  /// Changes a file's bytes. It also updates the modification time, unless the kernel has done so.
  /// With cached writes that is the kernel's job, but its update is lost if its process is killed
  /// at the wrong moment.
  void change(Inode file, Consumer<FileContent> change) {
    Instant time =
        space.withStore(() -> {
          change.accept(file.content);
          return now();
        });
    if (!treeWrites.areCached()) {
      file.modified = time;
      return;
    }
    synchronized (this) {
      file.modified = file.timeFromKernel ? file.modified : time;
    }
  }

  /// Starts uploading a file to the store while the command is still writing it. Returns empty if
  /// the file has been deleted, or if `uploads` declines its path.
  Optional<Upload> beginUpload(Inode file) {
    String path;
    synchronized (this) {
      if (file.links == 0) {
        return Optional.empty();
      }
      path = file.path();
    }
    return uploads.begin(path);
  }

  @Override
  public void resize(int number, long sizeBytes) {
    Inode file;
    synchronized (this) {
      file = requireWritable(number);
      file.timeFromKernel = false;
      // Any size but 0 keeps some of the stored bytes, so the stored file counts as read.
      if (sizeBytes > 0 && file.origin != null) {
        file.origin.noteOpened();
      }
    }
    change(file, content -> content.resize(sizeBytes));
  }

  @Override
  public synchronized Node make(int folder, String name, Entry.Kind kind, int mode) {
    Inode parent = changeFolder(folder);
    return addKernelReference(create(parent, name, kind, mode, /* target= */ ""));
  }

  /// Sets the check that receives the number of new files in writable attachments before each one
  /// is created. If it throws, the program gets EDQUOT, and [#failure] returns the exception.
  public synchronized void checkNewFiles(IntConsumer check) {
    newFileCheck = check;
  }

  @GuardedBy("this")
  private Inode create(Inode parent, String name, Entry.Kind kind, int mode, String target) {
    boolean counted = parent.published && (kind == Entry.Kind.FILE || kind == Entry.Kind.LINK);
    try {
      if (counted) {
        newFileCheck.accept(newFiles + 1);
      }
    } catch (MillraceException e) {
      throw space.fail(Errno.EDQUOT, e);
    }
    Inode inode = newInode(kind, mode, now());
    inode.target = target;
    inode.published = parent.published;
    inode.counted = counted;
    add(parent, name, inode);
    newFiles += counted ? 1 : 0;
    return inode;
  }

  @Override
  public Created createFile(int folder, String name, int mode, boolean ifMissing) {
    Node node = make(folder, name, Entry.Kind.FILE, mode);
    if (ifMissing) {
      noteCreatedIfMissing(node.number());
    }
    return new Created(node, open(node.number(), /* writes= */ true, /* truncate= */ false));
  }

  private synchronized void noteCreatedIfMissing(int file) {
    inode(file).createdIfMissingAt = inode(file).path();
  }

  @Override
  public synchronized Node makeSymlink(int folder, String name, String target) {
    Inode parent = changeFolder(folder);
    return addKernelReference(create(parent, name, Entry.Kind.LINK, ALL_PERMISSIONS, target));
  }

  /// Creates a hard link. Linking a read-only or individually attached file fails with `EXDEV`, as
  /// it would in a container, where such a file is on another mount. Tools such as `cp -l` and
  /// Python's `shutil` then copy the file.
  @Override
  public synchronized Node link(int number, int folder, String name) {
    Inode inode = requireNotFreed(inode(number));
    Inode parent = changeFolder(folder);
    if (inode.readOnly || inode.pinned) {
      throw Errno.EXDEV.errnoException();
    }
    add(parent, name, inode);
    return addKernelReference(inode);
  }

  @Override
  public void remove(int folder, String name) {
    Inode removed;
    synchronized (this) {
      requireAccess(folder, WRITE | EXECUTE);
      requireRemovable(existing(folder, name));
      removed = unlink(changeFolder(folder), name);
    }
    freeIfUnused(removed);
  }

  @Override
  public void rename(int folder, String name, int toFolder, String toName) {
    Inode replaced;
    synchronized (this) {
      requireAccess(folder, WRITE | EXECUTE);
      Inode inode = existing(folder, name);
      if (inode.pinned) {
        throw Errno.EBUSY.errnoException();
      }
      Inode other = children(inode(toFolder)).get(toName);
      if (other != null) {
        requireRemovable(other);
      }
      replaced = add(changeFolder(toFolder), toName, inode);
      unlink(changeFolder(folder), name);
    }
    freeIfUnused(replaced);
  }

  @GuardedBy("this")
  private Inode existing(int folder, String name) {
    Inode inode = children(inode(folder)).get(name);
    if (inode == null) {
      throw Errno.ENOENT.errnoException();
    }
    return inode;
  }

  @GuardedBy("this")
  private void requireRemovable(Inode inode) {
    if (inode.pinned) {
      throw Errno.EBUSY.errnoException();
    }
    if (inode.kind == Entry.Kind.FOLDER && !children(inode).isEmpty()) {
      throw Errno.ENOTEMPTY.errnoException();
    }
  }

  @Override
  public synchronized void setMode(int inode, int mode) {
    requireWritable(inode).mode = mode;
  }

  @Override
  public synchronized void setModified(int inode, Optional<Instant> modified) {
    Inode changed = requireWritable(inode);
    modified.ifPresent(clock::observe);
    changed.modified = modified.orElseGet(this::now);
    changed.timeFromKernel = true;
  }

  /// The failure is retryable, because a step's later attempts share only read-only files.
  @Override
  public Errno.ErrnoException refuseChange(int file) {
    return treeWrites.lose(
        space.fail(
            Errno.ETXTBSY,
            new MillraceException(
                ErrorCode.UNAVAILABLE,
                "file '%s': the step changed it while reading it, and while another step was using it: it must run again with a copy of its own"
                    .formatted(Text.printable(describe(file))))));
  }

  @Override
  public long freeBytes() {
    return space.freeBytes();
  }

  /// Returns the first failure of the disk or the store. The methods of this class throw only an
  /// [Errno.ErrnoException] for such a failure, so the program saw just an error number.
  public Optional<MillraceException> failure() {
    return space.failure();
  }

  /// Whether a write has been refused because of the size limit.
  public boolean wasFull() {
    return space.wasFull();
  }

  /// Runs an action on another thread once the tree has a [#failure], or has refused or lost a
  /// write. It may run twice.
  public void whenFailed(Runnable action) {
    space.whenFailed(action);
    treeWrites.whenLost(action);
  }

  public TreeWrites writes() {
    return treeWrites;
  }

  /// Frees the scratch space. Uploads are not discarded here, because their [Upload.Source] owns
  /// them.
  @Override
  public void close() {
    space.close();
  }
}
