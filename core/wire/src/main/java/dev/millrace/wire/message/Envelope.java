package dev.millrace.wire.message;

import dev.millrace.base.MillraceException;
import dev.millrace.model.NodeId;

/// The result of decoding the frames of a message.
public sealed interface Envelope {
  /// A message whose sender and call could be read.
  sealed interface Addressed extends Envelope {
    /// The sender that the message names.
    NodeId sender();

    Call call();
  }

  record Valid(NodeId sender, Call call, Message message) implements Addressed {}

  /// A message that can't be used. Its sender is told the reason.
  record Refused(NodeId sender, Call call, MillraceException reason) implements Addressed {}

  /// A message whose sender or call can't be read, so no error can be sent back.
  record Unreadable(String reason) implements Envelope {}
}
