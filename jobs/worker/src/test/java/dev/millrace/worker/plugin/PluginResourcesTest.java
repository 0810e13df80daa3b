package dev.millrace.worker.plugin;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.concurrent.CountDownLatch;
import java.util.concurrent.Semaphore;
import org.junit.jupiter.api.Test;

final class PluginResourcesTest {
  private static Plugin plugin(String jar, Plugin.Timeouts timeouts) {
    return new Plugin(jar, PluginResourcesTest.class.getClassLoader(), timeouts);
  }

  @Test
  void aThingThatNeverClosesIsLeftBehindAndTheOthersAreClosed() {
    Semaphore never = new Semaphore(0);
    CountDownLatch closed = new CountDownLatch(1);
    PluginResources resources = new PluginResources();
    resources
        .of(plugin("stuck.jar", new Plugin.Timeouts(1, 1)))
        .get(AutoCloseable.class, () -> never::acquireUninterruptibly);
    resources
        .of(plugin("good.jar", Plugin.Timeouts.DEFAULT))
        .get(AutoCloseable.class, () -> closed::countDown);
    resources.close();
    assertThat(closed.getCount()).isZero();
    never.release();
  }
}
