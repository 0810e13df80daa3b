package dev.millrace.mount;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import dev.millrace.base.Clock;
import dev.millrace.base.Waits;
import dev.millrace.model.ObjectRef;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.OptionalLong;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import java.util.function.LongConsumer;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/// Decides which files of an [InodeMount]'s trees are the same inode to the kernel, so that their
/// programs use one copy in the page cache. Thread-safe.
///
/// A tree *joins* a shared inode when it first looks up a file that has a [SharingKey]. Each member
/// still reads through its own handles. Before a member changes the file, one of two things
/// happens:
///
/// - If no other tree uses the inode, it *takes over*. Any member may be in the middle of a `stat`,
///   which the kernel completes from the inode without asking.
/// - Otherwise it *leaves*. Its request fails with ESTALE, so the kernel looks the name up again,
///   gets the tree's own node id, and repeats the request.
///
/// For example, step A still has `ref` open for reading when it appends to it. A takes over, so its
/// first descriptor sees the new bytes. If step B looks up `ref` afterwards, it gets a new inode.
///
/// If a member leaves while it has the file open itself, those handles are *stale*: they would miss
/// its changes, so the changes must be refused.
final class SharedInodes {
  /// The tree number in the node id of a shared inode.
  static final int TREE = -1;

  /// How long the pages of a file stay cached after its last use.
  static final Duration IDLE_LIFETIME = Duration.ofMinutes(5);

  private static final int MAX_INODES = 1024;

  /// The kernel reports a closed file some time after `close` has returned.
  private static final Duration RELEASE_WAIT = Duration.ofSeconds(2);

  /// An inode of one tree.
  record Location(int tree, int inode) {}

  /// A tree's relation to a shared inode. It outlasts leaving, so that the tree never joins again.
  private static final class Member {
    final Location location;
    final Shared shared;
    int handles;

    Member(Location location, Shared shared) {
      this.location = location;
      this.shared = shared;
    }

    boolean hasLeft() {
      return shared.members.get(location.tree()) != this;
    }
  }

  private static final class Shared {
    final long nodeId;
    final SharingKey key;

    /// The members that haven't left, by tree.
    final Map<Integer, Member> members = new HashMap<>();

    /// The member that has taken over the inode.
    @Nullable Member owner;

    /// The open handles of present and former members.
    int handles;

    boolean hasPages;
    boolean droppingPages;
    long lastUsedNanos;

    Shared(long nodeId, SharingKey key) {
      this.nodeId = nodeId;
      this.key = key;
    }
  }

  private final Clock clock;
  private final LongConsumer dropPages;

  /// The inodes that a tree can join, which excludes those that have been taken over.
  @GuardedBy("this")
  private final Map<SharingKey, Shared> byKey = new HashMap<>();

  @GuardedBy("this")
  private final Map<Long, Shared> byNodeId = new HashMap<>();

  /// Every file with a key that a tree has looked up. The value is empty if it couldn't join.
  @GuardedBy("this")
  private final Map<Location, Optional<Member>> lookedUp = new HashMap<>();

  @GuardedBy("this")
  private int lastNumber;

  /// @param dropPages removes a node id's pages from the kernel's cache
  SharedInodes(Clock clock, LongConsumer dropPages) {
    this.clock = clock;
    this.dropPages = dropPages;
  }

  synchronized boolean wasLookedUp(Location file) {
    return lookedUp.containsKey(file);
  }

  /// Records a tree's first lookup of a file. Later calls do nothing.
  ///
  /// @param join false if the file must keep the tree's own node id
  synchronized void addLookup(Location file, SharingKey key, boolean join) {
    if (lookedUp.containsKey(file)) {
      return;
    }
    Shared shared = join ? byKey.get(key) : null;
    if (join && shared == null && byNodeId.size() < MAX_INODES) {
      shared = new Shared(FuseProtocol.nodeId(TREE, ++lastNumber), key);
      byKey.put(key, shared);
      byNodeId.put(shared.nodeId, shared);
    }
    Optional<Member> member = Optional.ofNullable(shared).map(it -> new Member(file, it));
    member.ifPresent(it -> it.shared.members.put(file.tree(), it));
    lookedUp.put(file, member);
  }

  /// Returns the shared node id of a tree's file, or nothing if it has the tree's own.
  synchronized OptionalLong nodeId(Location file) {
    return member(file).filter(it -> !it.hasLeft()).stream()
        .mapToLong(it -> it.shared.nodeId)
        .findAny();
  }

  @GuardedBy("this")
  private Optional<Member> member(Location file) {
    return lookedUp.getOrDefault(file, Optional.empty());
  }

  @GuardedBy("this")
  private Shared shared(long nodeId) {
    Shared shared = byNodeId.get(nodeId);
    if (shared == null) {
      throw Errno.ESTALE.errnoException();
    }
    return shared;
  }

  synchronized SharingKey key(long nodeId) {
    return shared(nodeId).key;
  }

  /// Returns the stored file's name for a message.
  synchronized String describe(long nodeId) {
    return Optional.ofNullable(byNodeId.get(nodeId)).map(it -> "" + it.key.version()).orElse("");
  }

  /// Returns the file that has taken over an inode, if any.
  synchronized Optional<Location> owner(long nodeId) {
    return Optional.ofNullable(byNodeId.get(nodeId)).map(it -> it.owner).map(it -> it.location);
  }

  /// Returns the file that a node id stands for in a tree. Fails with ESTALE if the tree has left.
  ///
  /// @param tree empty if the request's sender is unknown, which is only accepted after a takeover
  synchronized Location locate(long nodeId, OptionalInt tree) {
    Shared shared = shared(nodeId);
    Member member = tree.isPresent() ? shared.members.get(tree.getAsInt()) : shared.owner;
    if (member == null) {
      throw Errno.ESTALE.errnoException();
    }
    return member.location;
  }

  /// Takes over a file's inode so that its tree can change it, or else leaves and fails with
  /// ESTALE.
  synchronized void takeOverOrLeave(Location file) {
    Member member = member(file).orElseThrow(Errno.ESTALE::errnoException);
    Shared shared = member.shared;
    BooleanSupplier isAlone = () -> shared.members.size() == 1 && member.handles == shared.handles;
    await(() -> member.hasLeft() || member.handles == 0 || isAlone.getAsBoolean());
    if (member.hasLeft() || !isAlone.getAsBoolean()) {
      shared.members.remove(file.tree());
      throw Errno.ESTALE.errnoException();
    }
    shared.owner = member;
    byKey.remove(shared.key, shared);
  }

  @GuardedBy("this")
  private void await(BooleanSupplier condition) {
    Clock real = Clock.system();
    long deadline = real.nanoTime() + RELEASE_WAIT.toNanos();
    while (!condition.getAsBoolean() && deadline - real.nanoTime() > 0) {
      Waits.uninterrupted(() -> TimeUnit.NANOSECONDS.timedWait(this, deadline - real.nanoTime()));
    }
  }

  /// Counts a new handle on a file's shared inode, and returns the action that ends it. Fails with
  /// ESTALE if the tree has left.
  synchronized Runnable addHandle(Location file) {
    Member member = member(file).orElseThrow(Errno.ESTALE::errnoException);
    while (member.shared.droppingPages) {
      Waits.uninterrupted(this::wait);
    }
    if (member.hasLeft()) {
      throw Errno.ESTALE.errnoException();
    }
    member.shared.hasPages = true;
    return count(member);
  }

  synchronized boolean hasStaleHandles(Location file) {
    return member(file).filter(it -> it.hasLeft() && it.handles > 0).isPresent();
  }

  /// If a file has stale handles, counts one more, and returns the action that ends it. A writable
  /// handle that is opened in this state must count too, because the kernel may send the writes
  /// that it accepted through any later handle.
  synchronized Optional<Runnable> addHandleIfStale(Location file) {
    return hasStaleHandles(file) ? member(file).map(this::count) : Optional.empty();
  }

  private synchronized Runnable count(Member member) {
    member.handles++;
    member.shared.handles++;
    return () -> release(member);
  }

  private synchronized void release(Member member) {
    member.handles--;
    member.shared.handles--;
    member.shared.lastUsedNanos = clock.nanoTime();
    notifyAll();
  }

  /// Forgets a tree, and returns the node ids that it had taken over. The caller drops their pages.
  synchronized List<Long> removeTree(int tree) {
    lookedUp.keySet().removeIf(file -> file.tree() == tree);
    List<Long> owned =
        byNodeId.values().stream()
            .filter(it -> it.members.remove(tree) != null && it.owner != null)
            .map(it -> it.nodeId)
            .toList();
    owned.forEach(byNodeId::remove);
    forgetUnused();
    return owned;
  }

  @GuardedBy("this")
  private void forgetUnused() {
    Predicate<Shared> unused = it -> it.members.isEmpty() && it.handles == 0 && !it.hasPages;
    byKey.values().removeIf(unused);
    byNodeId.values().removeIf(unused);
  }

  /// Drops the pages of the files that no program has open, if they have been idle for
  /// [#IDLE_LIFETIME] or are no longer stored.
  void dropUnneededPages(Predicate<ObjectRef> isStored) {
    List<Shared> all;
    synchronized (this) {
      all = List.copyOf(byKey.values());
    }
    // The idle files go first, because `isStored` may wait for the network, or fail.
    all.stream().filter(this::hasExpired).forEach(this::dropIfClosed);
    all.stream()
        .filter(it -> isClosedWithPages(it) && !isStored.test(it.key.version()))
        .forEach(this::dropIfClosed);
  }

  private synchronized boolean isClosedWithPages(Shared shared) {
    return shared.hasPages && shared.handles == 0 && !shared.droppingPages;
  }

  private synchronized boolean hasExpired(Shared shared) {
    return clock.nanoTime() - shared.lastUsedNanos >= IDLE_LIFETIME.toNanos();
  }

  private void dropIfClosed(Shared shared) {
    synchronized (this) {
      if (!isClosedWithPages(shared)) {
        return;
      }
      shared.droppingPages = true;
    }
    try {
      dropPages.accept(shared.nodeId);
    } finally {
      synchronized (this) {
        shared.droppingPages = false;
        shared.hasPages = false;
        forgetUnused();
        notifyAll();
      }
    }
  }
}
