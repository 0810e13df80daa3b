package dev.millrace.worker.scratch;

/// With the write-back cache, the kernel keeps a file's size and times itself.
final class SharedFilesWithCachedWritesTest extends SharedFilesTest {
  @Override
  boolean cacheWrites() {
    return true;
  }
}
