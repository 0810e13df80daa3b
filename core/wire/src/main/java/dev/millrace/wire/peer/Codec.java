package dev.millrace.wire.peer;

import com.google.protobuf.BoolValue;
import com.google.protobuf.InvalidProtocolBufferException;
import com.google.protobuf.MessageLite;
import com.google.protobuf.Parser;
import com.google.protobuf.StringValue;
import com.google.protobuf.UInt64Value;
import com.google.protobuf.UnsafeByteOperations;
import dev.millrace.base.Bytes;
import dev.millrace.base.Check;
import dev.millrace.base.MillraceException;
import dev.millrace.model.catalog.CatalogCommand.Done;
import dev.millrace.model.catalog.Page;
import dev.millrace.wire.proto.ValueList;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.Optional;
import java.util.function.Function;

/// Converts a request or response to and from bytes.
///
/// @param <T> the value
public final class Codec<T> {
  /// The codec for an empty request or response.
  public static final Codec<Done> NOTHING = new Codec<>(_ -> new byte[0], _ -> Done.DONE);

  /// The codec for content that is bytes already.
  public static final Codec<Bytes> BYTES = new Codec<>(Bytes::toArray, Bytes::copyOf);

  /// The codec for one number, as 8 big-endian bytes.
  public static final Codec<Long> LONG =
      new Codec<>(
          it -> ByteBuffer.allocate(Long.BYTES).putLong(it).array(),
          it -> ByteBuffer.wrap(it).getLong());

  /// The codec for one number, as the only field of a Protocol Buffers message.
  public static final Codec<Long> UINT64 =
      of(UInt64Value.parser(), UInt64Value::of, UInt64Value::getValue);

  /// Like [#UINT64], for a string.
  public static final Codec<String> STRING =
      of(StringValue.parser(), StringValue::of, StringValue::getValue);

  /// Like [#UINT64], for a boolean.
  public static final Codec<Boolean> BOOL =
      of(BoolValue.parser(), BoolValue::of, BoolValue::getValue);

  private final Function<T, byte[]> writer;
  private final Function<byte[], T> reader;

  public Codec(Function<T, byte[]> writer, Function<byte[], T> reader) {
    this.writer = writer;
    this.reader = reader;
  }

  /// Returns the codec of a generated message that is used as it is. This suits a message in which
  /// every value is valid. Others are converted to a record that checks them, so that [#read]
  /// rejects a damaged message before a handler sees it.
  public static <M extends MessageLite> Codec<M> of(Parser<M> parser) {
    return of(parser, message -> message, message -> message);
  }

  /// Returns a codec that encodes a value as a Protocol Buffers message.
  public static <T, M extends MessageLite> Codec<T> of(
      Parser<M> parser, Function<T, M> toMessage, Function<M, T> toValue) {
    return new Codec<>(
        value -> toMessage.apply(value).toByteArray(),
        bytes -> {
          try {
            return toValue.apply(parser.parseFrom(bytes));
          } catch (InvalidProtocolBufferException e) {
            throw damaged(e);
          }
        });
  }

  /// Returns the codec for another type, whose values are sent as values of this one.
  public <U> Codec<U> map(Function<U, T> toSent, Function<T, U> fromSent) {
    return new Codec<>(value -> write(toSent.apply(value)), bytes -> fromSent.apply(read(bytes)));
  }

  /// Returns the codec for a page of these values, which `list.proto` describes.
  public Codec<Page<T>> page() {
    return of(
        ValueList.parser(),
        page -> writeAll(page.entries()).setLast(page.last()).build(),
        message -> new Page<>(readAll(message, Integer.MAX_VALUE), message.getLast()));
  }

  public Codec<List<T>> list() {
    return list(Integer.MAX_VALUE);
  }

  /// Like [#list], but rejects a message with more than `maxSize` values.
  public Codec<List<T>> list(int maxSize) {
    return of(
        ValueList.parser(),
        values -> writeAll(values).build(),
        message -> readAll(message, maxSize));
  }

  public Codec<Optional<T>> optional() {
    return list(1).map(value -> value.stream().toList(), values -> values.stream().findFirst());
  }

  public byte[] write(T value) {
    return writer.apply(value);
  }

  /// Reads what [#write] wrote.
  ///
  /// @throws MillraceException INVALID_ARGUMENT when the bytes are not such a value
  public T read(byte[] bytes) {
    try {
      return reader.apply(bytes);
    } catch (MillraceException e) {
      throw e;
    } catch (RuntimeException e) {
      // Constructors treat an invalid value as their caller's bug, but here it came from the
      // message.
      throw damaged(e);
    }
  }

  private ValueList.Builder writeAll(List<T> values) {
    ValueList.Builder message = ValueList.newBuilder();
    values.forEach(value -> message.addValues(UnsafeByteOperations.unsafeWrap(write(value))));
    return message;
  }

  private List<T> readAll(ValueList message, int maxSize) {
    Check.that(message.getValuesCount() <= maxSize, "%d values", message.getValuesCount());
    return message.getValuesList().stream().map(value -> read(value.toByteArray())).toList();
  }

  private static MillraceException damaged(Exception cause) {
    return MillraceException.invalid(
        "message: damaged (%s): check that both nodes run the same version of Millrace"
            .formatted(cause.getMessage()),
        cause);
  }
}
