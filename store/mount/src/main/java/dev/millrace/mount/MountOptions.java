package dev.millrace.mount;

/// How the kernel treats an [InodeMount].
///
/// @param allowOther whether other users may access the mount. The permissions of its parent folder
///   must then keep out those who shouldn't
public record MountOptions(boolean writable, boolean allowOther, Cache cache) {
  /// What the kernel may cache.
  public enum Cache {
    /// The kernel asks again for every `stat` and `open`, because others may change the files.
    NONE(0),
    /// The names, attributes and contents of files that never change. New names may appear.
    READS(60),
    /// Missing names and the targets of links too, because only the kernel changes the files.
    ALL(86_400),
    /// As for [#ALL], and the kernel also collects writes in its page cache, and sends them later.
    WRITE_BACK(86_400);

    private final long seconds;

    Cache(long seconds) {
      this.seconds = seconds;
    }
  }

  /// How long the kernel may cache names and attributes.
  long cacheSeconds() {
    return cache.seconds;
  }

  /// Whether every change goes through the kernel, so that its cache never becomes stale.
  boolean isPrivate() {
    return cache == Cache.ALL || cache == Cache.WRITE_BACK;
  }

  boolean cachesWrites() {
    return cache == Cache.WRITE_BACK;
  }

  /// Whether programs write to files that others may change too. `close` and `fsync` must then
  /// reach the tree, and every change must name the handle through which it is made.
  boolean publishesWrites() {
    return writable && !isPrivate();
  }

  /// The number of requests that are served concurrently, each with a buffer of a little over 1 MiB
  /// outside the heap. It is higher if most requests wait for the store.
  int maxThreads() {
    return isPrivate() ? 64 : 128;
  }

  /// The options in the form that `mount` takes.
  String text() {
    return "%s,nosuid,nodev,fsname=millrace,subtype=%s%s"
        .formatted(writable ? "rw" : "ro", MountPoint.SUBTYPE, allowOther ? ",allow_other" : "");
  }
}
