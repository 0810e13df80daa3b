package dev.millrace.cluster.alert;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.IOException;
import java.io.OutputStream;
import java.nio.file.Path;
import java.time.Duration;

/// Hands notices to the machine's mail program, which knows the server and its password.
///
/// @param address one plain address
/// @param sendmail a program with the options of `sendmail`
public record Mail(String address, Path sendmail) implements AlertChannel {
  public static final Path SENDMAIL = Path.of("/usr/sbin/sendmail");

  private static final Duration DEADLINE = Duration.ofSeconds(30);

  @Override
  public String name() {
    return "mail";
  }

  @Override
  public void send(Notice notice) throws IOException {
    String subject = notice.line().replaceAll("[^ -~]", "?");
    String mail =
        "To: %s\nSubject: %s\nMIME-Version: 1.0\nContent-Type: text/plain; charset=utf-8\n\n%s\n"
            .formatted(address, subject, notice.line());
    Process process =
        new ProcessBuilder(sendmail.toString(), "-t", "-i")
            .redirectOutput(ProcessBuilder.Redirect.DISCARD)
            .redirectError(ProcessBuilder.Redirect.DISCARD)
            .start();
    try {
      try (OutputStream input = process.getOutputStream()) {
        input.write(mail.getBytes(UTF_8));
      }
      if (!process.waitFor(DEADLINE) || process.exitValue() != 0) {
        throw new IOException(sendmail + " did not accept the mail");
      }
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      throw new IOException("interrupted", e);
    } finally {
      process.destroy();
    }
  }
}
