package dev.millrace.mount;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import dev.millrace.base.Waits;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Function;
import java.util.function.Supplier;

/// Keeps the paths of a call on a [FileTree] valid until the call ends. A rename or a removal locks
/// its paths exclusively, with everything below them, and all other calls share their locks.
/// Conflicting calls run in the order of their arrival, so a stream of reads can't starve a rename.
/// Thread-safe.
///
/// A call takes all its locks at once and never takes more, so calls can't deadlock.
final class PathLocks {
  private static final class Claim {
    final boolean exclusive;
    List<String> paths = List.of();
    boolean granted;

    Claim(boolean exclusive) {
      this.exclusive = exclusive;
    }

    boolean excludes(Claim other) {
      return exclusive
          && paths.stream()
              .anyMatch(top -> other.paths.stream().anyMatch(it -> TreePaths.isWithin(it, top)));
    }
  }

  /// The running and waiting calls, oldest first. There is at most one for each thread of a mount.
  @GuardedBy("this")
  private final List<Claim> claims = new ArrayList<>();

  /// Locks some paths, and passes them to `work`.
  ///
  /// @param paths is asked again after each wait, because a rename may have changed the answer. It
  ///   must not block
  <T> T call(boolean exclusive, Supplier<List<String>> paths, Function<List<String>, T> work) {
    var claim = new Claim(exclusive);
    try {
      return work.apply(acquire(claim, paths));
    } finally {
      release(claim);
    }
  }

  private synchronized List<String> acquire(Claim claim, Supplier<List<String>> paths) {
    claims.add(claim);
    claim.paths = paths.get();
    while (isBlocked(claim)) {
      Waits.uninterrupted(this::wait);
      claim.paths = paths.get();
    }
    claim.granted = true;
    return claim.paths;
  }

  @GuardedBy("this")
  private boolean isBlocked(Claim claim) {
    boolean isOlder = true;
    for (Claim other : claims) {
      if (other.equals(claim)) {
        isOlder = false;
      } else if ((isOlder || other.granted) && (other.excludes(claim) || claim.excludes(other))) {
        return true;
      }
    }
    return false;
  }

  private synchronized void release(Claim claim) {
    claims.remove(claim);
    notifyAll();
  }
}
