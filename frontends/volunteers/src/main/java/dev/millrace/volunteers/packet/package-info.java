/// The packets that a volunteer and its gateway exchange, and their reliable delivery. Start with
/// `Packet`, which defines the messages. Each side sends them through a `PacketChannel`, which
/// numbers, acknowledges and retransmits them, and `PacketCodec` converts them to and from JSON.
@NullMarked
package dev.millrace.volunteers.packet;

import org.jspecify.annotations.NullMarked;
