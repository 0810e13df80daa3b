package dev.millrace.model;

import dev.millrace.base.Id128;

/// The id of an object's version. The writer chooses it before the first byte. Ids are ordered by
/// the time of writing.
public record VersionId(Id128 value) implements Comparable<VersionId> {
  /// Stands for the null version of a key, which also has an id of its own.
  public static final VersionId NULL = new VersionId(new Id128(0, 0));

  /// Reads the 32 hexadecimal digits of [#toString].
  ///
  /// @throws dev.millrace.base.MillraceException INVALID_ARGUMENT for anything else
  public static VersionId parse(String text) {
    return new VersionId(Id128.parse(text));
  }

  @Override
  public int compareTo(VersionId other) {
    return value.compareTo(other.value);
  }

  @Override
  public String toString() {
    return value.toString();
  }
}
