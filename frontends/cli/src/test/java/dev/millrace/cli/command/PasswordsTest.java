package dev.millrace.cli.command;

import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.util.List;
import org.junit.jupiter.api.Test;

final class PasswordsTest {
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
