package dev.millrace.mount;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.millrace.base.Waits;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Supplier;
import org.junit.jupiter.api.Test;

final class PathLocksTest {
  private final PathLocks locks = new PathLocks();

  /// Starts a call on another thread, and returns once it holds its lock or is waiting for it.
  private CompletableFuture<String> start(boolean exclusive, Supplier<String> path, Runnable work) {
    var queued = new CountDownLatch(1);
    Supplier<List<String>> paths =
        () -> {
          queued.countDown();
          return List.of(path.get());
        };
    var call =
        CompletableFuture.supplyAsync(
            () ->
                locks.call(
                    exclusive,
                    paths,
                    locked -> {
                      work.run();
                      return locked.getFirst();
                    }),
            Thread.ofVirtual()::start);
    Waits.uninterrupted(queued::await);
    // This call passes the lock's monitor after the other has decided whether to wait.
    assertThat(lock(/* exclusive= */ false, "unrelated")).isEqualTo("unrelated");
    return call;
  }

  private String lock(boolean exclusive, String path) {
    return locks.call(exclusive, () -> List.of(path), List::getFirst);
  }

  @Test
  void aRenameWaitsForCallsBelowItAndLaterOnesGetTheNewPath() {
    var file = new AtomicReference<>("a/file");
    var uploaded = new CountDownLatch(1);
    var upload = start(false, file::get, () -> Waits.uninterrupted(uploaded::await));
    var rename =
        start(
            true,
            () -> "a",
            () -> {
              assertThat(uploaded.getCount()).isZero();
              file.set("b/file");
            });
    var read = start(false, file::get, () -> {});

    // Names that only begin alike, and the folder above, stay usable.
    assertThat(lock(true, "a.b") + lock(true, "a0") + lock(false, "")).isEqualTo("a.ba0");
    uploaded.countDown();
    assertThat(List.of(upload.join(), rename.join(), read.join()))
        .containsExactly("a/file", "a", "b/file");
  }

  @Test
  void aCallThatFailsReleasesItsLock() {
    assertThatThrownBy(() ->
            locks.call(
                true,
                () -> List.of("a"),
                _ -> {
                  throw Errno.EIO.errnoException();
                }))
        .hasMessage("EIO");
    assertThat(lock(true, "a")).isEqualTo("a");
  }
}
