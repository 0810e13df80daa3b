package dev.millrace.model;

import dev.millrace.base.Check;
import dev.millrace.base.ErrorCode;
import dev.millrace.base.MillraceException;

/// A part of an object, in one of the three forms of RFC 9110 section 14.1.2, or the whole object.
public sealed interface ByteRange {
  /// The whole object.
  static ByteRange whole() {
    return new From(0);
  }

  /// Bytes `first` to `last`, both included.
  record Between(long first, long last) implements ByteRange {
    public Between {
      Check.that(first >= 0 && first <= last, "range %d-%d", first, last);
    }
  }

  /// Bytes from `first` to the end.
  record From(long first) implements ByteRange {
    public From {
      Check.that(first >= 0, "range from %d", first);
    }
  }

  /// The last `length` bytes.
  record Suffix(long length) implements ByteRange {
    public Suffix {
      Check.that(length >= 0, "suffix of %d", length);
    }
  }

  /// A range resolved against an object's size.
  record Resolved(long offset, long length) {}

  /// Resolves this range against an object of `sizeBytes`, truncating it at the end of the object.
  ///
  /// @throws MillraceException INVALID_RANGE if the range starts past the last byte. Requesting all
  ///   of an empty object is valid
  default Resolved resolve(long sizeBytes) {
    long offset =
        switch (this) {
          case Between between -> between.first();
          case From from -> from.first();
          case Suffix suffix -> Math.max(0, sizeBytes - suffix.length());
        };
    long end =
        switch (this) {
          case Between between -> Math.min(sizeBytes - 1, between.last()) + 1;
          case From from -> sizeBytes;
          case Suffix suffix -> sizeBytes;
        };
    // A range may start exactly at the end only if the object is empty, or if it is `Suffix(0)`.
    if (offset > sizeBytes || (offset == sizeBytes && sizeBytes > 0 && !(this instanceof Suffix))) {
      throw new MillraceException(
          ErrorCode.INVALID_RANGE,
          "range from %s: the object has %s bytes: request a range within that size"
              .formatted(offset, sizeBytes));
    }
    return new Resolved(offset, end - offset);
  }
}
