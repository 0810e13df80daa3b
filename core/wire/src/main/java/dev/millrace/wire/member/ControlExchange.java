package dev.millrace.wire.member;

import dev.millrace.base.Bytes;
import dev.millrace.wire.message.Message;
import dev.millrace.wire.message.MessageType;
import dev.millrace.wire.peer.Codec;
import java.util.function.Function;
import java.util.function.UnaryOperator;

/// Defines a request and its response on the control port, with the message type and body codec of
/// each.
///
/// @param <Q> the request
/// @param <A> the response
public record ControlExchange<Q, A>(
    MessageType requestType, Codec<Q> requests, MessageType responseType, Codec<A> responses) {
  /// Sends a request and decodes its response.
  ///
  /// @param transport sends a message and waits for the response
  public A call(Q request, UnaryOperator<Message> transport) {
    return responses.read(
        transport
            .apply(Message.of(requestType, Bytes.copyOf(requests.write(request))))
            .body()
            .toArray());
  }

  /// Decodes a request, calls the handler and encodes its response.
  public Message handle(Message request, Function<Q, A> handler) {
    A response = handler.apply(requests.read(request.body().toArray()));
    return Message.of(responseType, Bytes.copyOf(responses.write(response)));
  }
}
