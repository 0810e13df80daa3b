package dev.millrace.catalog.raft;

import org.apache.ratis.util.OpenCloseState;
import org.slf4j.LoggerFactory;

/// The threads of a Ratis server.
///
/// After a failed write, Ratis closes its log while other threads still use it. They end with an
/// exception, which would appear on a command's terminal before the message that names the disk.
final class RatisThreads extends ThreadGroup {
  RatisThreads() {
    super("ratis");
  }

  @Override
  public void uncaughtException(Thread thread, Throwable failure) {
    Throwable cause = failure.getCause();
    if (cause != null && cause.getClass().getEnclosingClass() == OpenCloseState.class) {
      LoggerFactory.getLogger(RatisThreads.class)
          .info("event=raft-thread-ended thread={}", thread.getName(), failure);
    } else {
      super.uncaughtException(thread, failure);
    }
  }
}
