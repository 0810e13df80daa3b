package dev.millrace.system.releases;

import com.fasterxml.jackson.databind.JsonNode;
import dev.millrace.client.operation.RecordJson;
import java.lang.reflect.ParameterizedType;
import java.lang.reflect.RecordComponent;
import java.lang.reflect.Type;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;

/// Flattens JSON, and the records that are written as JSON, to paths such as `.grants[].bucket`.
final class JsonFields {
  private JsonFields() {}

  /// Each value of a document, as `PATH=VALUE`.
  static Stream<String> values(String path, JsonNode value) {
    if (value.isArray()) {
      return value.valueStream().flatMap(element -> values(path + "[]", element));
    }
    return value.isObject()
        ? value.propertyStream().flatMap(it -> values(path + "." + it.getKey(), it.getValue()))
        : Stream.of(path + "=" + value);
  }

  /// The path of each value that a type can have. An enum gives `PATH="CONSTANT"` for each of its
  /// constants. `*` stands for the keys of a map.
  static Stream<String> declared(String path, Type type) {
    if (type instanceof ParameterizedType generic) {
      Type[] arguments = generic.getActualTypeArguments();
      Type raw = generic.getRawType();
      if (raw.equals(Optional.class)) {
        return declared(path, arguments[0]);
      } else if (raw.equals(List.class) || raw.equals(Set.class)) {
        return declared(path + "[]", arguments[0]);
      } else if (raw.equals(Map.class)) {
        return declared(path + ".*", arguments[1]);
      }
    } else if (type instanceof Class<?> plain) {
      if (isScalar(plain)) {
        return Stream.of(path);
      } else if (plain.isEnum()) {
        return Stream.of(plain.getEnumConstants())
            .map(it -> path + "=\"" + ((Enum<?>) it).name().toLowerCase(Locale.ROOT) + '"');
      } else if (plain.isRecord()) {
        RecordComponent[] fields = plain.getRecordComponents();
        return Stream.of(fields)
            .flatMap(field -> declared(path + "." + field.getName(), field.getGenericType()));
      }
    }
    throw new AssertionError(
        path + ": the JSON of " + type + " is not known: add it to JsonFields");
  }

  /// Compares names, because the type may belong to another build.
  private static boolean isScalar(Class<?> type) {
    return type.isPrimitive()
        || Number.class.isAssignableFrom(type)
        || Stream.concat(Stream.of(String.class, Boolean.class), RecordJson.STRING_TYPES.stream())
            .anyMatch(scalar -> scalar.getName().equals(type.getName()));
  }
}
