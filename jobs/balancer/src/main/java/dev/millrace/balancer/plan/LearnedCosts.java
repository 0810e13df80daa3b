package dev.millrace.balancer.plan;

import dev.millrace.base.ByteUnits;
import dev.millrace.base.LruMap;
import java.util.Optional;

/// Learns how long each program takes to process a *piece* (the part of a job's input that one task
/// processes), as a startup time plus a time per byte. The scheduler uses this to choose piece
/// sizes. Remembers the 1,000 most recently used programs. Not thread-safe.
///
/// The model is a least-squares line through the sizes and durations of finished pieces. Each new
/// piece reduces the weight of the earlier ones by a tenth. If the sizes are too similar to fit a
/// line, all time is attributed to bytes.
public final class LearnedCosts {
  private static final double DECAY_FACTOR = 0.9;
  private static final int MAX_PROGRAMS = 1000;
  private static final long MIN_SAMPLE_BYTES = 64 * ByteUnits.KIB; // smaller is just noise
  private static final double TARGET_PIECE_NANOS = 2e9;
  private static final double FIRST_PIECE_NANOS = 2e7;
  private static final double MIN_PIECE_NANOS = 1e7;

  /// Pieces are sized to take at least this many times their startup time, so that startup costs at
  /// most a tenth.
  private static final double MIN_STARTUP_MULTIPLE = 10;

  /// How much the sizes must vary (standard deviation divided by mean) before startup time can be
  /// separated from time per byte.
  private static final double MIN_SPREAD = 0.25;

  /// The lower bound for the fitted time per byte, as a fraction of the mean time per byte.
  private static final double MIN_SLOPE = 0.05;

  private final LruMap<String, Samples> byProgram = new LruMap<>(MAX_PROGRAMS);

  /// The decaying sums for the least-squares fit: piece count, bytes, nanoseconds, bytes squared,
  /// and bytes times nanoseconds.
  private record Samples(double count, double bytes, double nanos, double square, double product) {
    private static final Samples NONE = new Samples(0, 0, 0, 0, 0);

    Samples with(double size, double time) {
      return new Samples(
          DECAY_FACTOR * count + 1,
          DECAY_FACTOR * bytes + size,
          DECAY_FACTOR * nanos + time,
          DECAY_FACTOR * square + size * size,
          DECAY_FACTOR * product + size * time);
    }

    Cost cost() {
      double meanPerByte = nanos / bytes;
      double variance = square / count - bytes * bytes / (count * count);
      double meanBytes = bytes / count;
      if (variance < MIN_SPREAD * MIN_SPREAD * meanBytes * meanBytes) {
        return new Cost(0, meanPerByte);
      }
      // The slope is the covariance of size and time, divided by the variance of the size. It is
      // capped at the mean time per byte, so that the intercept (the startup time) isn't negative.
      double slope = (product / count - bytes * nanos / (count * count)) / variance;
      double perByte = Math.clamp(slope, MIN_SLOPE * meanPerByte, meanPerByte);
      return new Cost(nanos / count - perByte * meanBytes, perByte);
    }
  }

  /// The fitted cost of a program.
  ///
  /// @param startNanos the startup time of a piece, which is never negative
  private record Cost(double startNanos, double nanosPerByte) {}

  /// Learns from a finished piece of a job's first stage. Later stages aren't measured.
  ///
  /// @param program identifies the program, including its arguments and owner
  public void learn(String program, long bytes, long elapsedNanos) {
    if (bytes >= MIN_SAMPLE_BYTES) {
      Samples before = byProgram.get(program).orElse(Samples.NONE);
      byProgram.put(program, before.with((double) bytes, (double) Math.max(1, elapsedNanos)));
    }
  }

  /// Returns sizes for pieces that take about two seconds. The first piece takes 20 ms, so that
  /// some output appears immediately. The others take at least 10 ms and ten times their startup
  /// time, so that the overhead per piece is negligible. For an unknown program, returns probe
  /// sizes that measure its cost.
  public PieceSizes sizes(String program) {
    Optional<Samples> samples = byProgram.get(program);
    if (samples.isEmpty()) {
      long minBytes = PieceCutter.MIN_BYTES;
      return new PieceSizes(1, minBytes, PieceCutter.MAX_BYTES, minBytes, true);
    }
    Cost cost = samples.get().cost();
    return new PieceSizes(
        bytes(MIN_PIECE_NANOS, cost),
        bytes(MIN_STARTUP_MULTIPLE * cost.startNanos(), cost),
        bytes(TARGET_PIECE_NANOS, cost),
        bytes(FIRST_PIECE_NANOS, cost),
        false);
  }

  /// Returns the expected speed of a large piece, or empty for an unknown program.
  public Optional<RemainingTimeEstimator.Pace> pace(String program) {
    return byProgram
        .get(program)
        .map(samples -> {
          Cost cost = samples.cost();
          double nanos = cost.startNanos() + PieceCutter.MAX_BYTES * cost.nanosPerByte();
          return new RemainingTimeEstimator.Pace(PieceCutter.MAX_BYTES, (long) nanos);
        });
  }

  private static long bytes(double nanos, Cost cost) {
    return Math.clamp(
        (long) (nanos / Math.max(cost.nanosPerByte(), 1e-3)),
        PieceCutter.MIN_BYTES,
        PieceCutter.MAX_BYTES);
  }
}
