package dev.millrace.plugin;

import java.util.List;
import java.util.function.Supplier;

/// An in-memory portion of a job's input, for `Rehearsal`, the test harness for plug-ins. It is
/// never cancelled, and discards its log.
record MemoryPiece(List<Segment> segments, int inputs, Keep keep) implements Piece {
  @Override
  public void check() {}

  @Override
  public void log(String line) {}

  @Override
  public <T extends AutoCloseable> T kept(Class<T> type, Supplier<T> make) {
    return keep.get(type, make);
  }
}
