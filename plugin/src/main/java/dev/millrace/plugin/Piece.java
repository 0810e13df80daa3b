package dev.millrace.plugin;

import java.util.List;
import java.util.function.Supplier;

/// The part of a job's input that one run of a [Call] processes. Use it only on the thread of the
/// run, and only until the run returns. Other threads may call only [#check] and [#log].
public interface Piece {
  /// The content of the piece, in order. There is one segment for each input that the piece
  /// touches.
  List<Segment> segments();

  /// The number of inputs of the whole job.
  int inputs();

  /// Lets Millrace pause or stop the run. On the run's thread, this method blocks while other jobs
  /// use the CPU, and throws if the job has been cancelled. Reading and writing do the same, so you
  /// only need to call it during work that neither reads nor writes for more than 100 ms. A run
  /// that doesn't stop within a second is abandoned: it keeps running, but can no longer read or
  /// write.
  ///
  /// @throws RuntimeException if the run must stop. Don't catch it
  void check();

  /// Adds a line to the job log. `millrace logs` shows the last 64 KiB of each run.
  void log(String line);

  /// Returns a cached object that is expensive to create, such as a compression context or a large
  /// buffer. The first run creates it, and later runs reuse it, including those of other jobs. Each
  /// task slot of a worker keeps one object per plug-in and type, so concurrent runs don't share
  /// one. It still contains whatever the previous run left in it, so the result must not depend on
  /// its contents. Millrace closes the object when it is no longer needed.
  <T extends AutoCloseable> T kept(Class<T> type, Supplier<T> make);
}
