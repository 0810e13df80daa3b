package dev.millrace.net;

import java.util.List;

/// A handle that stops an activity or unregisters a listener when it is closed. Closing it again
/// does nothing.
@FunctionalInterface
public interface Registration extends AutoCloseable {
  @Override
  void close();

  /// Combines several registrations, which are closed in reverse order.
  static Registration of(Registration... parts) {
    List<Registration> all = List.of(parts);
    return () -> all.reversed().forEach(Registration::close);
  }
}
