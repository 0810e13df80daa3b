package dev.millrace.wire.message;

/// A periodic UDP datagram between a node and a master. Any heartbeat may be lost.
///
/// ```
///  0      1                8                 16                24         32
/// ┌──────┬────────────────┬─────────────────┬─────────────────┬──────────┬────────┬──────┐
/// │ kind │ 7 bytes unused │ node_uuid_upper │ node_uuid_lower │ sequence │ fields │ HMAC │
/// └──────┴────────────────┴─────────────────┴─────────────────┴──────────┴────────┴──────┘
/// ```
///
/// The last 32 bytes are the HMAC-SHA256 of the preceding bytes, using the session key.
public sealed interface Heartbeat {
  /// A node's heartbeat to a master, which reports its condition. Kind 1.
  ///
  /// ```
  /// 32           40          48          52           56              60       64
  /// ┌────────────┬───────────┬───────────┬────────────┬───────────────┬────────┐
  /// │ free_bytes │ map_epoch │ requests  │ load_milli │ round_trip_us │ unused │
  /// └────────────┴───────────┴───────────┴────────────┴───────────────┴────────┘
  /// ```
  ///
  /// @param roundTripMicros the last measured round-trip time to this master, or 0 if it isn't
  ///   known yet
  record Ping(NodeLoad load, int roundTripMicros) implements Heartbeat {}

  /// A master's immediate reply to some of a node's heartbeats. Kind 2.
  ///
  /// ```
  /// 32         40          48            56
  /// ┌──────────┬───────────┬─────────────┐
  /// │ answered │ map_epoch │ time_millis │
  /// └──────────┴───────────┴─────────────┘
  /// ```
  ///
  /// @param answered the sequence number of the heartbeat being acknowledged
  /// @param mapEpoch the epoch of the master's newest cluster map
  /// @param timeMillis the master's time, in milliseconds since 1970
  record Echo(long answered, long mapEpoch, long timeMillis) implements Heartbeat {}
}
