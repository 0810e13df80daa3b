package dev.millrace.node;

import static java.nio.charset.StandardCharsets.UTF_8;

import dev.millrace.cli.command.Terminal;
import dev.millrace.home.Home;
import dev.millrace.home.config.NodeConfig;
import dev.millrace.home.log.LogSetup;
import dev.millrace.monitor.BackgroundNodeStarter;
import dev.millrace.volunteers.VolunteerEndpoint;
import java.io.IOException;
import java.util.Optional;
import java.util.concurrent.CountDownLatch;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Runs `millrace up` for a standalone node, which serves its API until it is asked to stop.
final class UpService {
  private static final Logger LOG = LoggerFactory.getLogger(UpService.class);

  /// The environment variable with the name of the systemd unit that runs this node, or is about
  /// to.
  private static final String UNIT = "MILLRACE_UNIT";

  private UpService() {}

  static void run(EmbeddedNode node, Terminal terminal) {
    LogSetup.toTerminal(terminal.context()::variable);
    NodeConfig config = node.config();
    var _ = node.token(); // Creates the token file, which commands need once the node listens.
    Provisioning.read(terminal).apply(node.service(), node.home().folder());
    var binding =
        new ApiListener.Binding(
            config.apiHost(),
            config.apiHost(),
            config.apiHost(),
            config.apiPort(),
            config.web(),
            Optional.empty());
    CountDownLatch stopRequested = new CountDownLatch(1);
    try (var _ = terminal.interrupts().onStopOfNode(stopRequested::countDown);
        VolunteerEndpoint volunteers = node.openVolunteerEndpoint();
        var _ = node.startDuties();
        var _ = node.service().runRules();
        ApiListener api =
            new ApiListener(
                node.home(),
                binding,
                node::token,
                node.service(),
                node.sandbox(),
                volunteers,
                Optional::empty)) {
      node.attachListener(api);
      announce(terminal, node.home(), Optional.of(api));
      stopRequested.await();
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    }
  }

  /// Tells the person who started the node that it runs, and how to reach it if it is a gateway.
  static void announce(Terminal terminal, Home home, Optional<ApiListener> gateway) {
    String listens = gateway.map(api -> " and listens on " + api.address()).orElse("");
    printLine(terminal, "Millrace runs on " + home.folder() + listens);
    gateway.ifPresent(api -> {
      printLine(terminal, api.describeHttps());
      printLine(terminal, api.describeS3());
      api.welcomeMessage().ifPresent(line -> printLine(terminal, line));
      api.keyReminder().ifPresent(line -> printLine(terminal, line));
    });
    printLastLine(terminal, home);
  }

  /// Prints the last startup message, which `up --detach` waits for.
  private static void printLastLine(Terminal terminal, Home home) {
    String hint =
        terminal
            .context()
            .variable(UNIT)
            .map(unit -> "Stop the service with 'sudo systemctl stop " + unit + "'")
            .orElse("Check the node with 'millrace status', and stop it with 'millrace down'");
    printLine(
        terminal, BackgroundNodeStarter.LAST_LINE + LogSetup.file(home.folder()) + ". " + hint);
  }

  static void printLine(Terminal terminal, String line) {
    try {
      terminal.err().write((line + "\n").getBytes(UTF_8));
      terminal.err().flush();
    } catch (IOException e) {
      LOG.warn("event=stderr-lost reason=\"{}\"", e.getMessage());
    }
  }
}
