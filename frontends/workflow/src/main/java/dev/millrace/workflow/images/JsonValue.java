package dev.millrace.workflow.images;

import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;
import tools.jackson.core.JacksonException;
import tools.jackson.core.JsonParser;
import tools.jackson.core.JsonToken;
import tools.jackson.core.ObjectReadContext;
import tools.jackson.core.json.JsonFactory;

/// A JSON value in a container image's manifest or configuration. A missing or null value reads as
/// empty, and a value of the wrong type is rejected as a damaged image.
///
/// @param value a map, list, string, number or boolean
record JsonValue(@Nullable Object value) {
  private static final JsonFactory FACTORY = new JsonFactory();

  static JsonValue parse(byte[] json) {
    try (JsonParser parser = FACTORY.createParser(ObjectReadContext.empty(), json)) {
      return new JsonValue(read(parser, parser.nextToken()));
    } catch (JacksonException _) {
      throw invalid();
    }
  }

  private static @Nullable Object read(JsonParser parser, @Nullable JsonToken token) {
    return switch (token) {
      case START_OBJECT -> {
        Map<String, @Nullable Object> fields = new LinkedHashMap<>();
        for (String name; (name = parser.nextName()) != null; ) {
          fields.put(name, read(parser, parser.nextToken()));
        }
        yield fields;
      }
      case START_ARRAY -> {
        List<@Nullable Object> items = new ArrayList<>();
        for (JsonToken next; (next = parser.nextToken()) != JsonToken.END_ARRAY; ) {
          items.add(read(parser, next));
        }
        yield items;
      }
      case VALUE_STRING -> parser.getString();
      case VALUE_NUMBER_INT, VALUE_NUMBER_FLOAT -> parser.getNumberValue();
      case VALUE_TRUE, VALUE_FALSE -> parser.getBooleanValue();
      case VALUE_NULL -> null;
      case null, default -> throw invalid();
    };
  }

  boolean isMissing() {
    return value == null;
  }

  JsonValue get(String name) {
    return new JsonValue(as(Map.class, Map.of()).get(name));
  }

  List<JsonValue> items() {
    List<?> items = as(List.class, List.of());
    return items.stream().map(JsonValue::new).toList();
  }

  String text() {
    return as(String.class, "");
  }

  /// Returns the value as a list of strings. Like Docker, this accepts a single string in place of
  /// a list.
  List<String> texts() {
    return value instanceof String one
        ? List.of(one)
        : items().stream().map(JsonValue::text).toList();
  }

  long number() {
    return as(Number.class, 0).longValue();
  }

  private <T> T as(Class<T> type, T empty) {
    if (value != null && !type.isInstance(value)) {
      throw invalid();
    }
    return value == null ? empty : type.cast(value);
  }

  private static RuntimeException invalid() {
    return ImageErrors.damaged("its manifest or configuration is not valid");
  }
}
