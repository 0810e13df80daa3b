package dev.millrace.catalog.raft;

import org.apache.ratis.util.OpenCloseState;
import org.slf4j.LoggerFactory;

/// The thread group of a Ratis server, which logs an expected exception instead of printing it.
///
/// After a failed write, Ratis closes its log while other threads are still using it. Those threads
/// die with an exception, which would otherwise appear on the user's terminal before the message
/// that identifies the disk.
final class RatisThreads extends ThreadGroup {
  RatisThreads() {
    super("ratis");
  }

  @Override
  public void uncaughtException(Thread thread, Throwable failure) {
    Throwable cause = failure.getCause();
    // Ratis reports the use of a closed log with a cause whose class is nested in `OpenCloseState`.
    if (cause != null && cause.getClass().getEnclosingClass() == OpenCloseState.class) {
      LoggerFactory.getLogger(RatisThreads.class)
          .info("event=raft-thread-ended thread={}", thread.getName(), failure);
    } else {
      super.uncaughtException(thread, failure);
    }
  }
}
