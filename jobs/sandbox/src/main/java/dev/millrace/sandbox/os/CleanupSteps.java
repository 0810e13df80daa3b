package dev.millrace.sandbox.os;

import dev.millrace.base.ErrorCode;
import dev.millrace.base.MillraceException;
import dev.millrace.base.Quietly;
import java.io.Closeable;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayDeque;
import java.util.Deque;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// A stack of cleanup actions that release the resources created for one execution of a sandboxed
/// program. They run once, in reverse order. Only one thread at a time may use this.
public final class CleanupSteps implements Runnable {
  private static final Logger LOG = LoggerFactory.getLogger(CleanupSteps.class);

  private final Deque<Runnable> steps = new ArrayDeque<>();

  public void add(Runnable step) {
    steps.push(step);
  }

  /// Registers a stream to be closed during cleanup, and returns the stream.
  public <T extends Closeable> T closeLater(T stream) {
    add(() -> Quietly.close(stream));
    return stream;
  }

  public void deleteLater(Path file) {
    add(() -> {
      try {
        Files.deleteIfExists(file);
      } catch (IOException e) {
        LOG.warn("event=sandbox-file-stays file={} reason=\"{}\"", file, e.getMessage());
      }
    });
  }

  /// A step whose effects must be undone when it fails.
  public interface Step<T> {
    T run() throws IOException;
  }

  /// Runs `step`, and undoes everything if it fails.
  ///
  /// @throws MillraceException IO_ERROR for an `IOException`, and any other error from `step`
  public <T> T runOrCleanUp(Step<T> step) {
    try {
      return step.run();
    } catch (IOException e) {
      run();
      throw new MillraceException(
          ErrorCode.IO_ERROR, "start of a program: " + e + ": check the disk of the home", e);
    } catch (RuntimeException e) {
      run();
      throw e;
    }
  }

  @Override
  public void run() {
    while (!steps.isEmpty()) {
      steps.pop().run();
    }
  }
}
