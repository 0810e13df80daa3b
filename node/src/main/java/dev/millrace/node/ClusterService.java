package dev.millrace.node;

import dev.millrace.base.Clock;
import dev.millrace.base.ErrorCode;
import dev.millrace.base.MillraceException;
import dev.millrace.cli.command.NodeAccess.UpRequest;
import dev.millrace.cli.command.Terminal;
import dev.millrace.home.Home;
import dev.millrace.home.log.LogSetup;
import dev.millrace.model.cluster.Role;
import dev.millrace.monitor.BackgroundNodeStarter;
import dev.millrace.net.duty.Wakeup;
import java.time.Duration;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Runs `millrace up` for a cluster node, until the node is asked to stop or the cluster rejects
/// it.
///
/// The *cluster map* lists the cluster's nodes and assigns each its *roles*, such as master or
/// gateway. `ClusterNode.step` starts the roles that the map assigns to this node. This class calls
/// it at startup, whenever the map changes, and again after a failure.
final class ClusterService {
  private static final Logger LOG = LoggerFactory.getLogger(ClusterService.class);

  /// The pause between attempts to start the node's roles, while the node hasn't connected to the
  /// leader yet or after a role failed to start.
  private static final Duration PAUSE = Duration.ofMillis(250);

  private static final Duration FOREVER = Duration.ofNanos(Long.MAX_VALUE);

  /// How long startup may take before the user is told what the node is waiting for.
  private static final Duration WAITING_MESSAGE_DELAY = Duration.ofSeconds(10);

  private final Home home;
  private final Terminal terminal;
  private final Clock clock;

  /// Signalled when the cluster map changes or the node is asked to stop.
  private final Wakeup changed = new Wakeup();

  private volatile boolean stopping;

  /// Why the cluster has permanently rejected this node, or null if it hasn't.
  private volatile @Nullable MillraceException refusal;

  /// The message of the failure that was logged last, so that a repeated failure is logged once.
  private String lastFailure = "";

  ClusterService(Home home, Terminal terminal, Clock clock) {
    this.home = home;
    this.terminal = terminal;
    this.clock = clock;
  }

  void run(UpRequest request) {
    LogSetup.toFile(home.folder());
    Provisioning provisioning = Provisioning.read(terminal);
    ClusterBootstrap bootstrap = new ClusterBootstrap(home, request, clock);
    bootstrap.run(line -> UpService.printLine(terminal, line));
    LogSetup.toTerminal(terminal.context()::variable);
    LogSetup.silenceJdkLogging();
    LogSetup.neverBlock();
    try (var _ = terminal.interrupts().onStopOfNode(this::stop);
        ClusterNode node =
            ClusterNode.open(bootstrap.context(), bootstrap.settings(), this::onRejected);
        var _ = node.membership().onChange(changed::signal)) {
      start(node, provisioning);
      while (!stopping) {
        // After a successful step, wait for the next change. After a failure, retry soon.
        changed.await(tryStep(node::step, /* starting= */ false) ? FOREVER : PAUSE);
      }
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    }
    MillraceException refused = refusal;
    if (refused != null) {
      throw refused;
    }
  }

  /// Retries until the node's roles have started, it has connected to the leader and, on a gateway,
  /// `provisioning` has been applied. It then tells the user that the node is up.
  private void start(ClusterNode node, Provisioning provisioning) throws InterruptedException {
    long startNanos = clock.nanoTime();
    boolean waitingMessageShown = false;
    while (!stopping) {
      // `awaitOpen` checks, without waiting, for a session with the leader. `provisioning` creates
      // the root key, buckets and event targets that environment variables request. It needs
      // `node.api()`, which only a gateway has.
      if (tryStep(node::step, /* starting= */ true)
          && node.membership().awaitOpen(Duration.ZERO)
          && tryStep(
              () ->
                  node.api()
                      .map(ApiListener::service)
                      .ifPresent(service -> provisioning.apply(service, home.folder())),
              /* starting= */ true)) {
        UpService.announce(terminal, home, node.api());
        return;
      }
      if (!waitingMessageShown && clock.nanoTime() - startNanos > WAITING_MESSAGE_DELAY.toNanos()) {
        waitingMessageShown = true;
        UpService.printLine(
            terminal,
            BackgroundNodeStarter.WAITING_LINE
                + node.membership().map().with(Role.MASTER).stream()
                    .map(master -> master.addresses().control().toString())
                    .collect(Collectors.joining(", "))
                + ". If they have moved, start this node with --join and a new token");
      }
      changed.await(PAUSE);
    }
  }

  /// Runs a step, and returns whether it succeeded. A failure is normally only logged, and the node
  /// continues with its current roles. While the node is `starting`, that applies only to failures
  /// that may pass by themselves (`RETRYABLE` and `EXHAUSTED`). Any other failure needs the
  /// operator's attention, so it is thrown, which stops the node.
  private boolean tryStep(Runnable step, boolean starting) {
    try {
      step.run();
      lastFailure = "";
      return true;
    } catch (MillraceException e) {
      ErrorCode.Kind kind = e.code().kind();
      if (starting && kind != ErrorCode.Kind.RETRYABLE && kind != ErrorCode.Kind.EXHAUSTED) {
        throw e;
      }
      if (!lastFailure.equals(e.getMessage())) {
        lastFailure = String.valueOf(e.getMessage());
        LOG.warn("event=role-not-started reason=\"{}\"", lastFailure);
      }
      return false;
    }
  }

  private void onRejected(MillraceException why) {
    refusal = why;
    stop();
  }

  private void stop() {
    stopping = true;
    changed.signal();
  }
}
