package dev.millrace.base;

import java.io.DataInput;
import java.io.DataOutput;
import java.io.IOException;
import org.jspecify.annotations.Nullable;

/// A 128-bit identifier, written as 32 lower-case hexadecimal digits. Identifiers are ordered as
/// unsigned numbers, so those from [IdSource#timeOrdered] are ordered by the time when they were
/// made.

public record Id128(long high, long low) implements Comparable<Id128> {
  /// Length of the printed form.
  public static final int TEXT_LENGTH = 32;

  /// The identifier printed as `text`.
  ///
  /// @throws MillraceException INVALID_ARGUMENT when `text` is not 32 hexadecimal digits
  public static Id128 parse(String text) {
    try {
      // `parseUnsignedLong` would accept a `+` at the start of either half.
      if (text.length() == TEXT_LENGTH && text.charAt(0) != '+' && text.charAt(16) != '+') {
        return new Id128(
            Long.parseUnsignedLong(text, 0, 16, 16), Long.parseUnsignedLong(text, 16, 32, 16));
      }
    } catch (NumberFormatException e) {
      throw malformed(text, e);
    }
    throw malformed(text, null);
  }

  private static MillraceException malformed(String text, @Nullable Throwable cause) {
    return MillraceException.invalid(
        "id '" + Text.printable(text) + "': invalid ID: use 32 hexadecimal digits", cause);
  }

  /// Reads the 16 bytes that [#writeTo] writes.
  public static Id128 readFrom(DataInput in) throws IOException {
    return new Id128(in.readLong(), in.readLong());
  }

  /// Writes the id as 16 bytes, the most significant one first.
  public void writeTo(DataOutput out) throws IOException {
    out.writeLong(high);
    out.writeLong(low);
  }

  @Override
  public int compareTo(Id128 other) {
    int order = Long.compareUnsigned(high, other.high);
    return order != 0 ? order : Long.compareUnsigned(low, other.low);
  }

  @Override
  public String toString() {
    return Text.hex(high) + Text.hex(low);
  }

  // Written by hand, because a record's generated `equals` and `hashCode` use method handles, which
  // are slow until the JIT has optimized the caller.
  @Override
  public boolean equals(@Nullable Object other) {
    return other instanceof Id128 id && high == id.high && low == id.low;
  }

  @Override
  public int hashCode() {
    return 31 * Long.hashCode(high) + Long.hashCode(low);
  }
}
