package dev.millrace.node;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.millrace.base.Clock;
import dev.millrace.base.ErrorCode;
import dev.millrace.base.IdSource;
import dev.millrace.base.MillraceException;
import dev.millrace.cli.command.NodeAccess.LockTimeout;
import dev.millrace.home.Home;
import dev.millrace.home.RunningNode;
import dev.millrace.local.StopSignal;
import dev.millrace.node.HomeOpener.Found;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.Random;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.FutureTask;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// Who comes to a home that another has open. Over processes it is a system test.
final class HomeOpenerTest {
  private static final RunningNode NODE =
      new RunningNode(
          ProcessHandle.current().pid(), URI.create("http://127.0.0.1:9001"), Optional.empty());

  @TempDir Path temp;
  private Path folder = Path.of("");
  private final List<String> told = new CopyOnWriteArrayList<>();
  private final CountDownLatch hasTold = new CountDownLatch(1);
  private final StopSignal stop = new StopSignal();
  private final LockTimeout patient =
      new LockTimeout(
          Duration.ofHours(1),
          line -> {
            told.add(line);
            hasTold.countDown();
          },
          stop);

  @BeforeEach
  void name() {
    folder = temp.resolve("home");
  }

  private Home open() {
    return Home.open(folder, new IdSource(Clock.system(), new Random(1))).orElseThrow();
  }

  private FutureTask<Found> waiter() {
    FutureTask<Found> waiter = new FutureTask<>(() -> HomeOpener.openOrFindNode(folder, patient));
    Thread.ofVirtual().start(waiter);
    return waiter;
  }

  @Test
  void whoWaitsIsToldOnceAndHasTheHomeWhenItIsFree() throws Exception {
    FutureTask<Found> waiter;
    try (Home _ = open()) {
      waiter = waiter();
      hasTold.await();
      assertThat(waiter.isDone()).isFalse();
    }
    Home home = ((Found.Own) waiter.get()).home();
    home.close();
    assertThat(told).hasSize(1);
    assertThat(told.getFirst())
        .startsWith("home " + folder + ": ")
        .contains("it is in use by")
        .contains("60 min");
  }

  @Test
  void whoWaitsGoesThroughANodeThatBegins() throws Exception {
    try (Home home = open()) {
      FutureTask<Found> waiter = waiter();
      hasTold.await();
      NODE.publish(home);
      assertThat(waiter.get()).isEqualTo(new Found.Running(NODE));
    }
  }

  @Test
  void aNodeWhoseProcessIsOutOfSightIsBelievedAtTheSecondLook() throws Exception {
    RunningNode elsewhere = new RunningNode(Integer.MAX_VALUE, NODE.address(), Optional.empty());
    try (Home home = open()) {
      elsewhere.publish(home);
      assertThat(HomeOpener.openOrFindNode(folder, LockTimeout.none()))
          .isEqualTo(new Found.Running(elsewhere));
    }
  }

  @Test
  void aWordThatANodeLeftIsForgottenAndAnothersFileIsNot() throws Exception {
    open().close();
    Path word = folder.resolve("node");
    Files.writeString(word, "4194304 http://127.0.0.1:1\n");
    open().close();
    assertThat(word).doesNotExist();
    Files.writeString(word, "my notes\n");
    open().close();
    assertThat(word).hasContent("my notes\n");
  }

  @Test
  void aNodeIsNotStartedBesideAnother() {
    try (Home home = open()) {
      NODE.publish(home);
      assertThatThrownBy(() -> HomeOpener.openExclusively(folder, patient))
          .hasMessageContaining(
              "a node is already running (process " + NODE.pid() + " at http://127")
          .isInstanceOfSatisfying(
              MillraceException.class, e -> assertThat(e.code()).isEqualTo(ErrorCode.HOME_IN_USE));
    }
  }

  @Test
  void whoDoesNotWaitIsRefusedAndWhoIsStoppedStops() {
    try (Home _ = open()) {
      assertThatThrownBy(() -> HomeOpener.openOrFindNode(folder, LockTimeout.none()))
          .hasMessageContaining(": wait for it (--wait)");
      assertThatThrownBy(() ->
              HomeOpener.openOrFindNode(
                  folder, new LockTimeout(Duration.ofMillis(1), _ -> {}, new StopSignal())))
          .hasMessageContaining("longer with --wait");
      stop.request();
      assertThatThrownBy(() -> HomeOpener.openOrFindNode(folder, patient))
          .isInstanceOfSatisfying(
              MillraceException.class, e -> assertThat(e.code()).isEqualTo(ErrorCode.CANCELLED));
    }
    open().close();
  }
}
