package dev.millrace.cli.show;

import dev.millrace.client.operation.RecordJson;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/// An object that `--json` prints, with its fields in the order in which they were added. The
/// `with` methods modify this object and return it.
public final class JsonFields {
  private final Map<String, @Nullable Object> values = new LinkedHashMap<>();

  /// Starts with a record's components. This loads [RecordJson], so the file commands and `run` add
  /// their fields one by one.
  public static JsonFields of(Record value) {
    return new JsonFields().withAll(RecordJson.fields(value));
  }

  /// Sets a field.
  ///
  /// @param value a number, boolean, list, map or `JsonFields`. Null and an empty `Optional` are
  ///   printed as `null`, and anything else as the string from its `toString`
  public JsonFields with(String name, @Nullable Object value) {
    values.put(name, value instanceof Optional<?> optional ? optional.orElse(null) : value);
    return this;
  }

  /// Sets a field that is left out if it has no value.
  public JsonFields withOptional(String name, Optional<?> value) {
    return value.isPresent() ? with(name, value) : this;
  }

  public JsonFields withAll(Map<String, ? extends @Nullable Object> fields) {
    values.putAll(fields);
    return this;
  }

  public JsonFields withAll(JsonFields other) {
    return withAll(other.values);
  }

  Map<String, @Nullable Object> values() {
    return values;
  }
}
