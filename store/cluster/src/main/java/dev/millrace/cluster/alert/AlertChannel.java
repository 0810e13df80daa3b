package dev.millrace.cluster.alert;

import java.io.IOException;

/// A way to tell a person.
public interface AlertChannel {
  /// An alert that has begun or ended.
  ///
  /// @param text one printable line
  record Notice(String key, String text, boolean begun) {
    /// The line for people.
    String line() {
      return begun
          ? "Millrace: " + text + ": see 'millrace health'"
          : "Millrace: resolved: " + text;
    }
  }

  /// One word, under which the catalog remembers what was sent.
  String name();

  /// Sends a notice, within a deadline.
  ///
  /// @throws IOException when it may not have arrived
  void send(Notice notice) throws IOException;
}
