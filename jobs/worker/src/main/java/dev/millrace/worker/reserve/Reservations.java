package dev.millrace.worker.reserve;

import dev.millrace.model.task.Resources;
import dev.millrace.net.Registration;
import java.io.IOException;

/// Reserves memory and cores for the commands of a worker. Thread-safe.

public interface Reservations {
  /// Grants everything at once.
  Reservations NONE =
      new Reservations() {
        @Override
        public Resources capacity() {
          return Resources.UNLIMITED;
        }

        @Override
        public Registration reserve(Resources demand, Runnable whileWaiting) {
          return () -> {};
        }
      };

  /// What all commands may reserve together.
  Resources capacity();

  /// Waits until there is room, and keeps it until the result is closed.
  ///
  /// @param demand at most the capacity
  /// @param whileWaiting called at least twice a second; it ends the wait by throwing
  Registration reserve(Resources demand, Runnable whileWaiting) throws IOException;
}
