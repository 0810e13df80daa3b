package dev.millrace.cli.command;

import static java.nio.charset.StandardCharsets.UTF_16LE;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.Charset;
import java.util.List;
import org.junit.jupiter.api.Test;

final class PasswordsTest {
  @Test
  void aSecretIsDecodedAsItsByteOrderMarkSays() {
    for (Charset charset : List.of(UTF_8, UTF_16LE)) {
      var in = new ByteArrayInputStream("\uFEFFpäss \r\n".getBytes(charset));
      assertThat(Passwords.firstLine(in)).isEqualTo("päss ");
    }
  }

  @Test
  void errorsDoNotAssumeThatTheSecretIsAPassword() throws IOException {
    InputStream closed = InputStream.nullInputStream();
    closed.close();
    for (InputStream in : List.of(closed, new ByteArrayInputStream(new byte[5000]))) {
      assertThatThrownBy(() -> Passwords.firstLine(in))
          .hasMessageStartingWith("standard input: ")
          .hasMessageNotContaining("password");
    }
  }
}
