package dev.millrace.gateway;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.millrace.base.ErrorCode;
import dev.millrace.base.MillraceException;
import dev.millrace.client.api.SharedFile;
import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.time.Duration;
import java.util.Base64;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.atomic.AtomicReference;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/// What a caller names is opened without the node waiting for it.
@Timeout(60)
final class TimedFileOpenerTest {
  @TempDir Path temp;

  private final TimedFileOpener timedFileOpener = new TimedFileOpener(Duration.ofMillis(100));

  private static SharedFile at(Path file) {
    return SharedFile.at(file).orElseThrow();
  }

  private static void refused(Runnable open, String why) {
    assertThatThrownBy(open::run)
        .isInstanceOf(MillraceException.class)
        .hasMessageContaining(why)
        .hasMessageEndingWith(": send bytes")
        .extracting(failure -> ((MillraceException) failure).code())
        .isEqualTo(ErrorCode.INVALID_ARGUMENT);
  }

  @Test
  void aHeaderThatNamesNoFileIsRefusedInPlainWords() {
    assertThatThrownBy(() -> SharedFile.parse("x"))
        .hasMessage("shared file x: not base 64: send it as docs/api.md says");
    byte[] nul = "{\"path\": \"/a\\u0000b\", \"device\": 1, \"inode\": 1}".getBytes(UTF_8);
    assertThatThrownBy(() -> SharedFile.parse(Base64.getEncoder().encodeToString(nul)))
        .hasMessageEndingWith("no file can have this name: send another");
  }

  @Test
  void aFileOfAHomeIsNeitherReadNorWritten() throws IOException {
    Files.writeString(temp.resolve("home"), "millrace home 1\n");
    SharedFile token = at(Files.writeString(temp.resolve("token"), "secret"));
    refused(
        () -> timedFileOpener.open(token, StandardOpenOption.READ), "belongs to the Millrace home");
    refused(
        () -> timedFileOpener.open(token, StandardOpenOption.WRITE),
        "belongs to the Millrace home");
  }

  @Test
  void aRegularFileIsOpenedOnAThreadOfItsOwn() throws IOException {
    Path file = Files.writeString(temp.resolve("file"), "abc");
    AtomicReference<Thread> opener = new AtomicReference<>();
    try (FileChannel channel =
        timedFileOpener.open(
            at(file),
            shared -> {
              opener.set(Thread.currentThread());
              return shared.open(StandardOpenOption.READ);
            })) {
      assertThat(channel.size()).isEqualTo(3);
    }
    assertThat(opener.get().isVirtual()).isFalse();
    assertThat(opener.get()).isNotEqualTo(Thread.currentThread());
  }

  @ParameterizedTest
  @EnumSource(
      value = StandardOpenOption.class,
      names = {"READ", "WRITE"})
  void aPipeIsRefusedWithoutWaitingForItsOtherEnd(StandardOpenOption option) throws Exception {
    Path pipe = temp.resolve("pipe");
    assertThat(new ProcessBuilder("mkfifo", pipe.toString()).start().waitFor()).isZero();
    refused(() -> at(pipe).open(option), "it is not a regular file");
    refused(() -> timedFileOpener.open(at(pipe), option), "it is not a regular file");
  }

  @ParameterizedTest
  @EnumSource(
      value = StandardOpenOption.class,
      names = {"READ", "WRITE"})
  void aDeviceIsRefused(StandardOpenOption option) {
    refused(
        () -> timedFileOpener.open(at(Path.of("/dev/zero")), option), "it is not a regular file");
    refused(() -> timedFileOpener.open(at(temp), option), "it is not a regular file");
  }

  @Test
  void whatTakesTooLongIsGivenUpAndClosedWhenItComes() throws Exception {
    Path file = Files.writeString(temp.resolve("file"), "abc");
    CountDownLatch come = new CountDownLatch(1);
    AtomicReference<Thread> opener = new AtomicReference<>();
    FileChannel late = FileChannel.open(file);
    refused(
        () ->
            timedFileOpener.open(
                at(file),
                _ -> {
                  opener.set(Thread.currentThread());
                  await(come);
                  return late;
                }),
        "it could not be opened in 100 ms");
    come.countDown();
    opener.get().join();
    assertThat(late.isOpen()).isFalse();
  }

  @Test
  void fewAreLeftWaiting() throws IOException {
    Path file = Files.writeString(temp.resolve("file"), "abc");
    CountDownLatch end = new CountDownLatch(1);
    try {
      for (int i = 0; i < TimedFileOpener.MAX_OPENING; i++) {
        refused(
            () -> timedFileOpener.open(at(file), _ -> blocked(end)), "it could not be opened in");
      }
      refused(
          () -> timedFileOpener.open(at(file), StandardOpenOption.READ),
          "the node opens " + TimedFileOpener.MAX_OPENING + " others");
    } finally {
      end.countDown();
    }
  }

  private static FileChannel blocked(CountDownLatch end) {
    await(end);
    throw new IllegalStateException("ended");
  }

  private static void await(CountDownLatch latch) {
    try {
      latch.await();
    } catch (InterruptedException e) {
      throw new IllegalStateException(e);
    }
  }
}
