package dev.millrace.cli.show;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import dev.millrace.base.MillraceException;
import dev.millrace.client.operation.RecordJson;
import dev.millrace.local.LocalErrors;
import java.io.OutputStream;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import org.jspecify.annotations.Nullable;
import tools.jackson.core.JsonGenerator;
import tools.jackson.core.ObjectWriteContext;
import tools.jackson.core.StreamWriteFeature;
import tools.jackson.core.exc.JacksonIOException;
import tools.jackson.core.json.JsonFactory;

/// Writes JSON to standard output: one object, or an array with one element on each line. The
/// elements are written while they arrive.
public final class JsonOut implements AutoCloseable {
  private final JsonGenerator generator;
  private final boolean array;

  @GuardedBy("this")
  private boolean ended;

  private JsonOut(OutputStream sink, boolean array) {
    this.array = array;
    this.generator =
        JsonFactory.builder()
            .disable(StreamWriteFeature.AUTO_CLOSE_TARGET)
            .disable(StreamWriteFeature.AUTO_CLOSE_CONTENT)
            .build()
            .createGenerator(ObjectWriteContext.empty(), sink);
    if (array) {
      generator.writeStartArray();
    }
  }

  /// Writes one object, which is a [JsonFields], a map or a record.
  public static void object(OutputStream sink, Object value) {
    try (JsonOut out = new JsonOut(sink, false)) {
      out.writeObject(value);
    } catch (JacksonIOException e) {
      throw failed(e);
    }
  }

  /// Begins an array. Closing it writes its end.
  public static JsonOut array(OutputStream sink) {
    return new JsonOut(sink, true);
  }

  /// Writes the next element, which is a [JsonFields], a map or a record.
  public synchronized void element(Object value) {
    try {
      generator.writeRaw('\n');
      writeObject(value);
    } catch (JacksonIOException e) {
      throw failed(e);
    }
  }

  /// A record is bound only at the top level, because names and ids are records too.
  private void writeObject(Object value) {
    write(value instanceof Record components ? RecordJson.fields(components) : value);
  }

  private void write(@Nullable Object value) {
    switch (value) {
      case null -> generator.writeNull();
      case JsonFields fields -> write(fields.values());
      case Map<?, ?> fields -> {
        generator.writeStartObject();
        for (Map.Entry<?, ?> field : fields.entrySet()) {
          generator.writeName((String) field.getKey());
          write(field.getValue());
        }
        generator.writeEndObject();
      }
      case List<?> elements -> {
        generator.writeStartArray();
        for (Object element : elements) {
          write(element);
        }
        generator.writeEndArray();
      }
      case Boolean flag -> generator.writeBoolean(flag);
      case Long number -> generator.writeNumber(number);
      case Integer number -> generator.writeNumber(number);
      case Double number -> generator.writeNumber(number);
      default -> generator.writeString(value.toString());
    }
  }

  private static MillraceException failed(JacksonIOException e) {
    return LocalErrors.writing("standard output", Objects.requireNonNull(e.getCause()));
  }

  @Override
  public synchronized void close() {
    if (ended) {
      return;
    }
    ended = true;
    try {
      if (array) {
        generator.writeRaw('\n');
        generator.writeEndArray();
      }
      generator.writeRaw('\n');
      generator.close();
    } catch (JacksonIOException e) {
      throw failed(e);
    }
  }
}
