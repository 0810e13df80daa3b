package dev.millrace.base;

import java.util.concurrent.atomic.AtomicLong;
import java.util.random.RandomGenerator;

/// Generates identifiers from a clock and a source of randomness. Thread-safe if both are, as
/// `SecureRandom` is. See decision 18.
public final class IdSource {
  /// The number of random bits that follow the 48-bit time in an identifier's upper half.
  private static final int BITS_BESIDE_TIME = 16;

  private final Clock clock;
  private final RandomGenerator random;
  private final AtomicLong lastHigh = new AtomicLong();

  public IdSource(Clock clock, RandomGenerator random) {
    this.clock = clock;
    this.random = random;
  }

  /// Makes all further time-ordered identifiers sort after `last`, even when the clock was set back
  /// in the meantime.
  public void startAfter(Id128 last) {
    lastHigh.accumulateAndGet(last.high(), Math::max);
  }

  /// Returns the greatest identifier that could be generated in a given millisecond.
  ///
  /// @param millis since 1970
  public static Id128 lastOf(long millis) {
    return new Id128(((millis + 1) << BITS_BESIDE_TIME) - 1, -1);
  }

  /// Generates an identifier that sorts after all earlier ones from this source. It consists of 48
  /// bits of milliseconds since 1970 and 80 random bits (the layout of RFC 9562 version 7, without
  /// its fixed bits). While the clock hasn't advanced past the previous identifier, that
  /// identifier's upper 64 bits are incremented instead.
  public Id128 timeOrdered() {
    long now = (clock.currentMillis() << BITS_BESIDE_TIME) | (random.nextInt() & 0xffffL);
    long high = lastHigh.updateAndGet(last -> Math.max(last + 1, now));
    return new Id128(high, random.nextLong());
  }

  /// The milliseconds since 1970 in a time-ordered identifier. This is the time when it was made,
  /// or a later time when the clock had been set back.
  public static long millis(Id128 timeOrdered) {
    return timeOrdered.high() >>> BITS_BESIDE_TIME;
  }

  /// A random 64-bit number.
  public long random64() {
    return random.nextLong();
  }
}
