package dev.millrace.client.remote;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.millrace.base.Clock;
import dev.millrace.http.client.ConnectionPool;
import dev.millrace.http.client.HttpConnection;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.time.Duration;
import java.util.Optional;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/// A client leaves a silent node, and waits longer for it on an overloaded machine.
@Tag("slow")
final class StallWatchdogTest {
  private record Overloaded(int slowdown) implements Clock {
    @Override
    public long currentMillis() {
      return 0;
    }

    @Override
    public long nanoTime() {
      return Clock.system().nanoTime() / slowdown;
    }

    @Override
    public Clock paced() {
      return new Overloaded(2);
    }
  }

  @Test
  void aSilentNodeGetsFiveSecondsOfPacedTime() throws IOException {
    Clock clock = new Overloaded(1);
    InetAddress host = InetAddress.getLoopbackAddress();
    try (var silent = new ServerSocket(0, 10, host);
        var pool =
            new ConnectionPool(host.getHostAddress(), silent.getLocalPort(), Optional.empty());
        HttpConnection call = pool.connect()) {
      long startNanos = clock.paced().nanoTime();
      Thread.ofVirtual().start(new StallWatchdog(pool, "", "", () -> true, clock)::run);
      assertThatThrownBy(() -> call.receive("PUT")).isInstanceOf(IOException.class);
      assertThat(Duration.ofNanos(clock.paced().nanoTime() - startNanos))
          .isGreaterThanOrEqualTo(Duration.ofSeconds(5));
    }
  }
}
