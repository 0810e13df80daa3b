package dev.millrace.system.releases;

import com.fasterxml.jackson.annotation.JsonAutoDetect;
import com.fasterxml.jackson.annotation.PropertyAccessor;
import dev.millrace.client.operation.RecordJson;
import java.util.Locale;
import java.util.Optional;
import java.util.stream.Stream;
import tools.jackson.databind.JavaType;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.ObjectMapper;
import tools.jackson.databind.json.JsonMapper;

/// Flattens JSON, and the records that are written as JSON, to paths such as `.grants[].bucket`.
final class JsonFields {
  /// It finds the fields of a record as [RecordJson] does.
  private static final ObjectMapper JSON =
      JsonMapper.builderWithJackson2Defaults()
          .changeDefaultVisibility(
              it -> it.withVisibility(PropertyAccessor.IS_GETTER, JsonAutoDetect.Visibility.NONE))
          .build();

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
  static Stream<String> declared(Class<?> type) {
    return declared("", JSON.constructType(type));
  }

  private static Stream<String> declared(String path, JavaType type) {
    Class<?> raw = type.getRawClass();
    if (isScalar(raw)) {
      return Stream.of(path);
    } else if (raw.equals(Optional.class)) {
      return declared(path, type.containedType(0));
    } else if (type.isCollectionLikeType()) {
      return declared(path + "[]", type.getContentType());
    } else if (type.isMapLikeType()) {
      return declared(path + ".*", type.getContentType());
    } else if (raw.isEnum()) {
      return Stream.of(raw.getEnumConstants())
          .map(it -> path + "=\"" + ((Enum<?>) it).name().toLowerCase(Locale.ROOT) + '"');
    } else if (raw.isRecord()) {
      var introspector = JSON.serializationConfig().classIntrospectorInstance();
      return introspector
          .introspectForSerialization(type, introspector.introspectClassAnnotations(type))
          .findProperties()
          .stream()
          .flatMap(field -> declared(path + "." + field.getName(), field.getPrimaryType()));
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
