package dev.millrace.worker.scratch;

import dev.millrace.base.LruMap;
import dev.millrace.model.ObjectRef;
import dev.millrace.model.Step;
import java.util.Optional;

/// Decides which of a worker's steps have their writes cached by the kernel. Thread-safe.
///
/// The cache makes small writes much cheaper, but large writes and small files dearer, and it must
/// be chosen before a step starts. So a step gets it if an earlier step of the same [Kind] would
/// have saved more than half of the cost of its writes. For example, if `ALIGN (a)` writes 100,000
/// single lines, then `ALIGN (b)` has its writes cached.
public final class WriteCachePolicy {
  private static final int MAX_KINDS = 4096;
  private static final int MAX_NAME_CHARS = 200;

  // Rough CPU costs, of which only the proportions matter: that of a write without the cache, and
  // what the cache adds.
  private static final long NANOS_PER_REQUEST = 30_000;
  private static final long CACHE_NANOS_PER_BYTE = 1;
  private static final long CACHE_NANOS_PER_OPEN = 70_000;

  /// A step with fewer writes has too little to gain.
  private static final long MIN_REQUESTS = 2000;

  /// Steps that probably run the same tool.
  ///
  /// @param name the step's name or else its command, without numbers and a final tag in
  ///   parentheses
  public record Kind(Optional<String> account, Optional<ObjectRef> image, String name) {
    public static Kind of(Optional<String> account, Optional<ObjectRef> image, Step step) {
      String name = step.name().isEmpty() ? String.join(" ", step.arguments()) : step.name();
      String start = name.substring(0, Math.min(name.length(), MAX_NAME_CHARS));
      return new Kind(account, image, start.replaceAll(" \\([^()]*\\)$|_?\\d+", ""));
    }
  }

  /// For each kind whose writes are cached, what they cost when they last weren't.
  private final LruMap<Kind, Long> uncachedNanos = new LruMap<>(MAX_KINDS);

  public boolean cachesWrites(Kind kind) {
    return uncachedNanos.get(kind).isPresent();
  }

  /// Learns from a step that has ended.
  public void record(Kind kind, boolean wasCached, WriteCounts writes) {
    long cacheNanos = writes.bytes() * CACHE_NANOS_PER_BYTE + writes.opens() * CACHE_NANOS_PER_OPEN;
    long requestNanos = writes.requests() * NANOS_PER_REQUEST;
    if (!wasCached && writes.requests() >= MIN_REQUESTS && requestNanos > 2 * cacheNanos) {
      uncachedNanos.put(kind, requestNanos);
    } else if (wasCached && cacheNanos > uncachedNanos.get(kind).orElse(Long.MAX_VALUE)) {
      // The cache hides the sizes of the writes, so the next step must show them again.
      uncachedNanos.remove(kind);
    }
  }
}
