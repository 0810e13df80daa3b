package dev.millrace.catalog.raft;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.catchThrowable;

import java.util.ArrayList;
import java.util.List;
import org.apache.ratis.util.OpenCloseState;
import org.junit.jupiter.api.Test;

final class RatisThreadsTest {
  @Test
  void onlyTheUseOfAClosedLogStaysOffTheTerminal() throws Exception {
    var log = new OpenCloseState("log");
    log.open();
    log.close();
    var bug = new IllegalStateException("bug");
    List<Throwable> printed = new ArrayList<>();
    Thread own = Thread.currentThread();
    Thread.UncaughtExceptionHandler before = Thread.getDefaultUncaughtExceptionHandler();
    Thread.setDefaultUncaughtExceptionHandler((thread, failure) -> {
      if (thread.equals(own)) {
        printed.add(failure);
      }
    });
    try {
      new RatisThreads().uncaughtException(own, catchThrowable(log::assertOpen));
      new RatisThreads().uncaughtException(own, bug);
    } finally {
      Thread.setDefaultUncaughtExceptionHandler(before);
    }
    assertThat(printed).containsExactly(bug);
  }
}
