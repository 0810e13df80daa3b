package dev.millrace.worker.view;

import dev.millrace.base.ByteUnits;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.regex.Pattern;

/// Decides which of the SQL engine's input files bypass the kernel's page cache. Thread-safe.
///
/// Filling the page cache costs about as much as decrypting a file twice, and most queries scan a
/// file once. So a large file is read directly until the query has scanned it twice and opens it
/// again.
final class DirectReads {
  /// Smaller files use the page cache, because the engine samples the start of a file before
  /// scanning it, and that sample is most of a small file.
  static final long MIN_BYTES = 32 * ByteUnits.MIB;

  /// The engine reads compressed files in small steps, which need the kernel's read-ahead.
  private static final Pattern COMPRESSED = Pattern.compile("(?is).*\\.(gz|zst)");

  private static final int DIRECT_SCANS = 2;

  private final Map<String, Long> readBytes = new ConcurrentHashMap<>();

  /// Whether a file that is being opened should bypass the page cache.
  boolean shouldBypassCache(String path, long sizeBytes) {
    return sizeBytes >= MIN_BYTES
        && !COMPRESSED.matcher(path).matches()
        && readBytes.getOrDefault(path, 0L) < DIRECT_SCANS * sizeBytes;
  }

  /// Counts a read that bypasses the page cache.
  void count(String path, long lengthBytes) {
    readBytes.merge(path, lengthBytes, Long::sum);
  }
}
