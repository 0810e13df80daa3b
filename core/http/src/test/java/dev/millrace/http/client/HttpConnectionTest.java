package dev.millrace.http.client;

import static java.nio.charset.StandardCharsets.US_ASCII;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// Tests which requests the client refuses, and what it reports about a response in progress.
final class HttpConnectionTest {
  @ParameterizedTest
  @ValueSource(strings = {"a\rb", "a\nb", "a\r\nInjected: 1", "a\0"})
  void noPartOfARequestMayContainALineBreak(String text) {
    Call call = new Call("GET", "/", Map.of("Fine", "a b\tc: é"));

    assertThatThrownBy(() -> call.with("Name", text)).hasMessageContaining("header Name");
    assertThatThrownBy(() -> call.with(text, "value")).hasMessageContaining("header name");
    assertThatThrownBy(() -> call.withBasePath(text)).hasMessageContaining("target");
    assertThatThrownBy(() -> new Call(text, "/", Map.of())).hasMessageContaining("method");
  }

  @Test
  void aShortChunkCountsAsATransferAndABreakHasAReason() throws IOException {
    InetAddress host = InetAddress.getLoopbackAddress();
    try (var server = new ServerSocket(0, 1, host);
        var pool =
            new ConnectionPool(host.getHostAddress(), server.getLocalPort(), Optional.empty());
        HttpConnection connection = pool.connect();
        Socket node = server.accept()) {
      node.getOutputStream()
          .write("HTTP/1.1 200 OK\r\nTransfer-Encoding: chunked\r\n\r\n1\r\nx".getBytes(US_ASCII));
      HttpReply answer = connection.receive("PUT");
      assertThat(pool.hasLargeTransfer()).isFalse();
      assertThat(answer.body().read()).isEqualTo('x');
      assertThat(pool.hasLargeTransfer()).isTrue();
      pool.breakAll();
      assertThatThrownBy(() -> answer.body().read()).hasMessage("its response stopped");
    }
  }
}
