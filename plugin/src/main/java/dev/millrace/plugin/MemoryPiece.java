package dev.millrace.plugin;

import java.util.List;
import java.util.function.Supplier;

/// One in-memory piece of a `Rehearsal`.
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
