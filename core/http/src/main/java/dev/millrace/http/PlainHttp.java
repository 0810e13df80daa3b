package dev.millrace.http;

/// Who may use plain HTTP on a port that also serves HTTPS.
public enum PlainHttp {
  /// Everyone.
  ON,
  /// This machine and the trusted reverse proxies. Other machines may only call health probes.
  LOCAL,
  /// Nobody.
  OFF
}
