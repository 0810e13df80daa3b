package dev.millrace.client.api;

import dev.millrace.base.ByteUnits;
import dev.millrace.base.ErrorCode;
import dev.millrace.base.MillraceException;
import dev.millrace.base.Text;
import java.io.ByteArrayOutputStream;
import java.util.AbstractList;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;
import tools.jackson.core.JacksonException;
import tools.jackson.core.JsonGenerator;
import tools.jackson.core.JsonParser;
import tools.jackson.core.JsonToken;
import tools.jackson.core.ObjectReadContext;
import tools.jackson.core.ObjectWriteContext;
import tools.jackson.core.StreamReadConstraints;
import tools.jackson.core.StreamReadFeature;
import tools.jackson.core.json.JsonFactory;

/// A JSON object with typed accessors. A missing field or one of the wrong type fails with
/// INVALID_ARGUMENT, and the message names the field. A field that is `null` counts as missing. The
/// `with` methods modify this object and return it, rather than a copy.
///
/// This class uses only Jackson's streaming parser and generator. Data binding would use reflection
/// and load hundreds of classes, which is too slow for command-line startup.
public final class JsonObject {
  private static final int MAX_NESTING_DEPTH = 32;
  private static final JsonFactory FACTORY =
      JsonFactory.builder()
          .streamReadConstraints(
              StreamReadConstraints.builder().maxNestingDepth(MAX_NESTING_DEPTH).build())
          .enable(StreamReadFeature.STRICT_DUPLICATE_DETECTION)
          .build();

  /// Each value is a `String`, `Long`, `Double`, `Boolean` or `JsonObject`, or a `List` of values.
  private final Map<String, Object> fields;

  public JsonObject() {
    this(new LinkedHashMap<>());
  }

  private JsonObject(Map<String, Object> fields) {
    this.fields = fields;
  }

  /// Parses JSON that consists of exactly one object.
  ///
  /// @throws MillraceException INVALID_ARGUMENT, with the line and column of the error
  public static JsonObject parse(byte[] json) {
    return parse(json, Long.MAX_VALUE);
  }

  /// Parses one object from an untrusted sender, with a memory limit. The limit matters because
  /// `{}` is two bytes of JSON, but about a hundred times that on the heap.
  ///
  /// @param maxHeapBytes the approximate maximum heap size of the parsed object
  /// @throws MillraceException INVALID_ARGUMENT or TOO_LARGE
  public static JsonObject parse(byte[] json, long maxHeapBytes) {
    try (JsonParser parser = FACTORY.createParser(ObjectReadContext.empty(), json)) {
      if (parser.nextToken() != JsonToken.START_OBJECT) {
        throw malformed("not a JSON object", null);
      }
      JsonObject object = readObject(parser, new Room(maxHeapBytes));
      if (parser.nextToken() != null) {
        throw malformed("more than one value", null);
      }
      return object;
    } catch (JacksonException e) {
      throw malformed(firstLine(e), e);
    }
  }

  /// Tracks the remaining heap budget for parsing. The constants estimate the heap overhead of each
  /// value, object and field name.
  private static final class Room {
    private static final int VALUE_BYTES = 64;
    private static final int OBJECT_BYTES = 160;
    private static final int NAME_BYTES = 32;

    private final long maxBytes;
    private long remainingBytes;

    Room(long maxBytes) {
      this.maxBytes = maxBytes;
      this.remainingBytes = maxBytes;
    }

    void chargeValue(JsonToken token, JsonParser parser) {
      remainingBytes -=
          switch (token) {
            case START_OBJECT -> OBJECT_BYTES;
            case VALUE_STRING -> VALUE_BYTES + 2L * parser.getStringLength();
            default -> VALUE_BYTES;
          };
      requireWithinBudget();
    }

    void chargeName(String name) {
      // A name is charged less than a string value, because objects share one string per name.
      remainingBytes -= NAME_BYTES + name.length();
      requireWithinBudget();
    }

    private void requireWithinBudget() {
      if (remainingBytes < 0) {
        throw new MillraceException(
            ErrorCode.TOO_LARGE,
            "JSON: it has too many values: as it is read they take more than %s of memory: send fewer"
                .formatted(ByteUnits.format(maxBytes)));
      }
    }
  }

  private static JsonObject readObject(JsonParser parser, Room heapBudget) {
    Map<String, Object> fields = new LinkedHashMap<>();
    while (parser.nextToken() != JsonToken.END_OBJECT) {
      String name = parser.currentName();
      heapBudget.chargeName(name);
      parser.nextToken();
      Object value = readValue(parser, heapBudget);
      if (value != null) {
        fields.put(name, value);
      }
    }
    return new JsonObject(fields);
  }

  private static @Nullable Object readValue(JsonParser parser, Room heapBudget) {
    heapBudget.chargeValue(parser.currentToken(), parser);
    return switch (parser.currentToken()) {
      case START_OBJECT -> readObject(parser, heapBudget);
      case START_ARRAY -> {
        List<Object> values = new ArrayList<>();
        while (parser.nextToken() != JsonToken.END_ARRAY) {
          Object value = readValue(parser, heapBudget);
          if (value == null) {
            throw malformed("null in a list", null);
          }
          values.add(value);
        }
        yield values;
      }
      case VALUE_STRING -> parser.getString();
      case VALUE_NUMBER_INT -> parser.getLongValue();
      case VALUE_NUMBER_FLOAT -> parser.getDoubleValue();
      case VALUE_TRUE -> true;
      case VALUE_FALSE -> false;
      case VALUE_NULL -> null;
      case END_OBJECT, END_ARRAY, PROPERTY_NAME, NOT_AVAILABLE, VALUE_EMBEDDED_OBJECT ->
          throw malformed("misplaced " + parser.currentToken(), null);
    };
  }

  private static String firstLine(JacksonException e) {
    String message = String.valueOf(e.getMessage());
    int end = message.indexOf('\n');
    return end < 0 ? message : message.substring(0, end);
  }

  private static MillraceException malformed(String why, @Nullable Throwable cause) {
    return MillraceException.invalid("JSON: " + why + ": send one well-formed object", cause);
  }

  public JsonObject with(String name, String value) {
    return put(name, value);
  }

  public JsonObject with(String name, long value) {
    return put(name, value);
  }

  public JsonObject with(String name, boolean value) {
    return put(name, value);
  }

  public JsonObject with(String name, JsonObject value) {
    return put(name, value);
  }

  public JsonObject withTexts(String name, List<String> values) {
    return put(name, List.copyOf(values));
  }

  public JsonObject withIntegers(String name, List<Integer> values) {
    return put(name, values.stream().map(Integer::longValue).toList());
  }

  /// Adds a list of objects. The list may have 100,000 elements, so each is converted to JSON only
  /// as it is written, and isn't kept.
  public <T> JsonObject withObjects(
      String name, List<T> values, Function<? super T, JsonObject> write) {
    List<T> kept = List.copyOf(values);
    return put(
        name,
        new AbstractList<JsonObject>() {
          @Override
          public JsonObject get(int index) {
            return write.apply(kept.get(index));
          }

          @Override
          public int size() {
            return kept.size();
          }
        });
  }

  public JsonObject withTextMap(String name, Map<String, String> values) {
    JsonObject object = new JsonObject();
    values.forEach(object::put);
    return put(name, object);
  }

  /// Adds a field if there is a value. A `Long` is written as a number, and anything else as the
  /// string from its `toString`.
  public JsonObject withOptional(String name, Optional<?> value) {
    value.ifPresent(
        present -> put(name, present instanceof Long number ? number : present.toString()));
    return this;
  }

  /// Adds an object if there is a value.
  public <T> JsonObject withOptional(
      String name, Optional<T> value, Function<T, JsonObject> write) {
    value.ifPresent(present -> put(name, write.apply(present)));
    return this;
  }

  private JsonObject put(String name, Object value) {
    fields.put(name, value);
    return this;
  }

  public boolean has(String name) {
    return fields.containsKey(name);
  }

  public String text(String name) {
    return required(name, String.class, "text");
  }

  public long number(String name) {
    return required(name, Long.class, "a whole number");
  }

  /// Reads a number that fits an `int`.
  public int integer(String name) {
    return toIntExact(name, number(name));
  }

  private static int toIntExact(String name, long value) {
    if (value != (int) value) {
      throw invalidField(name, "out of range");
    }
    return (int) value;
  }

  public boolean flag(String name) {
    return required(name, Boolean.class, "true or false");
  }

  public JsonObject object(String name) {
    return required(name, JsonObject.class, "an object");
  }

  /// Reads a flag that is false if it is missing.
  public boolean isSet(String name) {
    return has(name) && flag(name);
  }

  public <T> Optional<T> optionalObject(String name, Function<JsonObject, T> read) {
    return has(name) ? Optional.of(read.apply(object(name))) : Optional.empty();
  }

  public Optional<String> optionalText(String name) {
    return has(name) ? Optional.of(text(name)) : Optional.empty();
  }

  public Optional<Long> optionalNumber(String name) {
    return has(name) ? Optional.of(number(name)) : Optional.empty();
  }

  /// Reads a string field and parses its value. If parsing fails, the error message includes the
  /// field's name.
  public <T> T parsed(String name, Function<String, T> parse) {
    String value = text(name);
    try {
      return parse.apply(value);
    } catch (MillraceException e) {
      if (e.code() != ErrorCode.INVALID_ARGUMENT) {
        throw e;
      }
      throw new MillraceException(e.code(), "field '" + name + "': " + e.getMessage(), e);
    }
  }

  public <T> Optional<T> optionalParsed(String name, Function<String, T> parse) {
    return has(name) ? Optional.of(parsed(name, parse)) : Optional.empty();
  }

  public List<String> texts(String name) {
    return list(name, String.class, "a list of texts", text -> text);
  }

  /// Reads numbers that fit an `int`.
  public List<Integer> integers(String name) {
    return list(name, Long.class, "a list of whole numbers", value -> toIntExact(name, value));
  }

  public <T> List<T> objects(String name, Function<JsonObject, T> read) {
    return list(name, JsonObject.class, "a list of objects", read);
  }

  public Map<String, String> textMap(String name) {
    return object(name).asTextMap();
  }

  /// Returns this object's fields as a map. All values must be strings.
  public Map<String, String> asTextMap() {
    Map<String, String> map = new LinkedHashMap<>();
    for (String name : fields.keySet()) {
      map.put(name, text(name));
    }
    return map;
  }

  /// Rejects any field that is not in `names`, because an unknown field is most likely a
  /// misspelling.
  public JsonObject allow(Set<String> names) {
    for (String name : fields.keySet()) {
      if (!names.contains(name)) {
        throw invalidField(
            name, "unknown: use one of " + String.join(", ", names.stream().sorted().toList()));
      }
    }
    return this;
  }

  /// Reads a field that must have the given type.
  ///
  /// @param what describes that type in the error message, such as "a whole number"
  private <T> T required(String name, Class<T> type, String what) {
    Object value = fields.get(name);
    if (!type.isInstance(value)) {
      throw invalidField(name, value == null ? "missing" : "not " + what);
    }
    return type.cast(value);
  }

  private <V, T> List<T> list(
      String name, Class<V> type, String what, Function<? super V, ? extends T> read) {
    if (!(fields.get(name) instanceof List<?> values)) {
      throw invalidField(name, has(name) ? "not " + what : "missing");
    }
    List<T> result = new ArrayList<>(values.size());
    for (Object value : values) {
      if (!type.isInstance(value)) {
        throw invalidField(name, "not " + what);
      }
      result.add(read.apply(type.cast(value)));
    }
    return result;
  }

  private static MillraceException invalidField(String name, String why) {
    return MillraceException.invalid(
        "field '" + Text.printable(name) + "': " + why + ": see docs/api.md");
  }

  /// This object as UTF-8.
  ///
  /// @throws MillraceException INVALID_ARGUMENT when a text is not valid Unicode
  public byte[] bytes() {
    ByteArrayOutputStream out = new ByteArrayOutputStream();
    try (JsonGenerator json = FACTORY.createGenerator(ObjectWriteContext.empty(), out)) {
      write(json, this);
    } catch (JacksonException e) {
      throw malformed(firstLine(e), e);
    }
    return out.toByteArray();
  }

  private static void write(JsonGenerator json, Object value) {
    switch (value) {
      case JsonObject object -> {
        json.writeStartObject();
        for (Map.Entry<String, Object> field : object.fields.entrySet()) {
          json.writeName(field.getKey());
          write(json, field.getValue());
        }
        json.writeEndObject();
      }
      case List<?> list -> {
        json.writeStartArray();
        for (Object element : list) {
          write(json, element);
        }
        json.writeEndArray();
      }
      case Long number -> json.writeNumber(number);
      case Boolean flag -> json.writeBoolean(flag);
      default -> json.writeString(value.toString());
    }
  }

  @Override
  public String toString() {
    return "JsonObject" + fields.keySet();
  }
}
