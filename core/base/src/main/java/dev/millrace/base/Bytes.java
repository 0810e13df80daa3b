package dev.millrace.base;

import java.io.ByteArrayInputStream;
import java.io.InputStream;
import java.util.Arrays;

/// An immutable byte string with value equality. The bytes are copied on the way in and out, so use
/// it for small values (keys, tags, inline objects) rather than bulk data.
public final class Bytes {
  public static final Bytes EMPTY = new Bytes(new byte[0]);

  private final byte[] value;

  private Bytes(byte[] value) {
    this.value = value;
  }

  public static Bytes copyOf(byte[] value) {
    return value.length == 0 ? EMPTY : new Bytes(value.clone());
  }

  public static Bytes copyOf(byte[] value, int offset, int length) {
    return new Bytes(Arrays.copyOfRange(value, offset, offset + length));
  }

  public byte[] toArray() {
    return value.clone();
  }

  /// Returns a stream over the bytes, without copying them.
  public InputStream stream() {
    return new ByteArrayInputStream(value);
  }

  public int length() {
    return value.length;
  }

  @Override
  public boolean equals(Object other) {
    return other instanceof Bytes bytes && Arrays.equals(value, bytes.value);
  }

  @Override
  public int hashCode() {
    return Arrays.hashCode(value);
  }

  /// Shows only the length, because the bytes may be secret.
  @Override
  public String toString() {
    return "Bytes[" + value.length + "]";
  }
}
