package dev.millrace.net.pulse;

import dev.millrace.model.NodeId;
import dev.millrace.wire.message.Condition;
import dev.millrace.wire.message.Heartbeat;

/// The callbacks from [Pulses] to its node. They run on the heartbeat thread, and must not block.
public interface PulseListener {
  /// Returns this node's current status, to be sent in heartbeats.
  Condition condition();

  /// Called when a node's heartbeat arrives.
  void pulsed(NodeId node, Heartbeat.Pulse pulse);

  /// Called when a master echoes one of this node's heartbeats.
  void echoed(NodeId master, Heartbeat.Echo echo);
}
