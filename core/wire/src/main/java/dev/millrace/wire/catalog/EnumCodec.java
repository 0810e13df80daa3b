package dev.millrace.wire.catalog;

import java.util.Collection;
import java.util.HashMap;
import java.util.Map;
import java.util.Objects;
import java.util.function.Function;

/// Converts the constants of an enum to and from those of a protobuf enum with the same names, such
/// as `FAILED` and `JOB_STATE_FAILED`. Creating it fails if a constant has no counterpart.
///
/// @param <E> the enum
/// @param <P> the protobuf enum
final class EnumCodec<E extends Enum<E>, P> {
  private final String what;
  private final Map<E, P> toProto = new HashMap<>();
  private final Map<P, E> fromProto = new HashMap<>();

  /// @param what describes a value in an error message
  /// @param prefix the start of all names in the protobuf enum
  /// @param protoByName the protobuf enum's `valueOf`
  EnumCodec(String what, Collection<E> values, String prefix, Function<String, P> protoByName) {
    this.what = what;
    for (E value : values) {
      P proto = protoByName.apply(prefix + value.name());
      toProto.put(value, proto);
      fromProto.put(proto, value);
    }
  }

  P write(E value) {
    return Objects.requireNonNull(toProto.get(value));
  }

  /// Decodes a constant, or fails with HOME_VERSION if only a newer release knows it.
  E read(P proto) {
    E value = fromProto.get(proto);
    if (value == null) {
      throw ValueCodec.newerReleaseError(what);
    }
    return value;
  }
}
