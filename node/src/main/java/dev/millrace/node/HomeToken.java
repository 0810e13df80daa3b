package dev.millrace.node;

import dev.millrace.base.ErrorCode;
import dev.millrace.base.MillraceException;
import dev.millrace.client.api.BearerToken;
import dev.millrace.home.RunningNode;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.jspecify.annotations.Nullable;

/// The administrator token of a standalone node, which is stored in a file in its data directory
/// (home). Thread-safe.
final class HomeToken {
  private final Path file;
  private volatile @Nullable BearerToken token;

  HomeToken(Path home) {
    this.file = RunningNode.tokenFile(home);
  }

  /// Returns the home's token. The first call creates the file if it is missing.
  BearerToken current() {
    BearerToken cached = token;
    return cached == null ? load() : cached;
  }

  private synchronized BearerToken load() {
    BearerToken loaded = BearerToken.readOrCreate(file);
    token = loaded;
    return loaded;
  }

  synchronized void replace() {
    try {
      Files.deleteIfExists(file);
    } catch (IOException e) {
      throw new MillraceException(
          ErrorCode.IO_ERROR, "file " + file + ": it can't be replaced: check the disk", e);
    }
    var _ = load();
  }
}
