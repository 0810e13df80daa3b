package dev.millrace.sql.csv;

import dev.millrace.sql.engine.Engine;
import dev.millrace.tables.Source;
import dev.millrace.tables.TableFile;
import java.io.IOException;
import java.io.InputStream;

/// Prepares a compressed file for DuckDB's own readers.
public final class Compression {
  private Compression() {}

  /// Returns the value of DuckDB's `compression` option for a file.
  static String duckDbOption(Source file) {
    return TableFile.isGzip(file) ? "gzip" : TableFile.isZstd(file) ? "zstd" : "none";
  }

  /// Decompresses a zstd file to its end to verify it, because DuckDB treats a truncated file as
  /// complete.
  ///
  /// @param engine pinged regularly, so that this stops if the query is cancelled or times out
  /// @throws UnreadableTableException if the file is damaged
  public static void requireComplete(Source file, Engine engine) {
    if (!TableFile.isZstd(file)) {
      return;
    }
    byte[] buffer = new byte[1 << 20];
    try (InputStream in = TableFile.unpacked(file)) {
      while (in.read(buffer) >= 0) {
        engine.ping();
      }
    } catch (IOException _) {
      throw TableFile.damaged(file.name());
    }
  }
}
