package dev.millrace.worker.reserve;

import dev.millrace.base.Quietly;
import dev.millrace.base.Waits;
import java.io.IOException;
import java.nio.file.Path;
import java.nio.file.StandardWatchEventKinds;
import java.nio.file.WatchKey;
import java.nio.file.WatchService;
import java.time.Duration;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/// Waits for another command to release its reserved memory and cores. Each reservation is a file
/// (a *claim*) in a [ClaimFolder], so this waits for a file to be deleted.
///
/// It polls at first, because setting up inotify costs more than a short wait, and keeps polling if
/// the user has no inotify instance left. Not thread-safe.
final class ClaimWatcher implements AutoCloseable {
  private static final String WAIT_DESCRIPTION = "room for a command";
  private static final Duration POLL = Duration.ofMillis(20);
  private static final int POLLS_BEFORE_WATCHING = 10;

  /// The longest wait for an inotify event. A limit is needed because neither a cancellation nor
  /// the death of a claim's process causes an event.
  private static final long FALLBACK_MILLIS = 500;

  private final Path folder;
  private long polls;
  private @Nullable WatchService service;
  private boolean watching;

  ClaimWatcher(Path folder) {
    this.folder = folder;
  }

  /// Returns when a claim may have been removed since the last call.
  void await() {
    if (service == null || !watching) {
      Waits.pause(WAIT_DESCRIPTION, POLL);
      if (++polls == POLLS_BEFORE_WATCHING) {
        watch();
      }
      return;
    }
    try {
      WatchKey key = service.poll(FALLBACK_MILLIS, TimeUnit.MILLISECONDS);
      if (key != null) {
        var _ = key.pollEvents();
        watching = key.reset();
      }
    } catch (InterruptedException e) {
      throw Waits.interrupted(
          WAIT_DESCRIPTION + ": the wait was interrupted: run the job again", e);
    }
  }

  private void watch() {
    try {
      service = folder.getFileSystem().newWatchService();
      watching = folder.register(service, StandardWatchEventKinds.ENTRY_DELETE).isValid();
    } catch (IOException _) {
      // Polling still works.
    }
  }

  @Override
  public void close() {
    // The caller may already have been granted its claim, and throwing here would leak it.
    Quietly.close(service);
  }
}
