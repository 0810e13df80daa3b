package dev.millrace.cli.process;

import dev.millrace.base.Clock;
import dev.millrace.base.ErrorCode;
import dev.millrace.base.MillraceException;
import dev.millrace.cli.command.Arguments;
import dev.millrace.cli.command.Command;
import dev.millrace.cli.command.NodeAccess;
import dev.millrace.cli.command.Session;
import dev.millrace.cli.command.Supervision;
import dev.millrace.cli.command.Supervision.HomeProcess;
import dev.millrace.cli.command.Syntax;
import dev.millrace.cli.command.Terminal;
import dev.millrace.cli.setup.AppArmorProfile;
import dev.millrace.cli.setup.FusermountProfile;
import dev.millrace.cli.setup.NodeService;
import dev.millrace.cli.setup.SystemTools;
import dev.millrace.cli.setup.ThisMachine;
import dev.millrace.cli.show.JsonFields;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/// Installs this machine's node as a systemd service. It first starts the node once outside
/// systemd, so that the user sees the error if creating or joining a cluster fails. Every step is
/// safe to repeat.
///
/// `clusterOptions.found()` is true if the user asked to found (create) a new cluster with
/// `--cluster`. The service's `home()` is the node's data directory.
public final class SetupCommand implements Command {

  private static final String ALL_ROLES = "master,storage,gateway,balancer,worker";
  private static final Duration PAUSE = Duration.ofMillis(100);

  /// The minimum time that the service gets to start. It is extended according to how long the
  /// first start took.
  private static final Duration MIN_TIMEOUT = Duration.ofMinutes(2);

  /// The service gets this many times the duration of the first start, in addition to
  /// `MIN_TIMEOUT`.
  private static final int SLOWDOWN = 3;

  @Override
  public void define(Syntax syntax) {
    syntax
        .flag(
            "Create a cluster, and print a command for joining two more machines to it",
            "--cluster")
        .value("TOKEN", "Join a cluster using this token", "--join")
        .value(
            "ADDRESS",
            "The address that other nodes use to reach this machine (default: detected automatically)",
            "--listen")
        .value(
            "ROLES",
            "Use only these of the roles that the token allows (comma-separated)",
            "--roles")
        .values("KEY=VALUE", "Add a label to the node (default: machine=HOSTNAME)", "--label")
        .flag(
            "Install the AppArmor rules that the sandbox and its FUSE mounts need on Ubuntu 24.04 and later",
            "--apparmor")
        .example("sudo millrace setup --cluster")
        .example("sudo millrace setup --join mrj1:…")
        .example("sudo millrace setup --home ~/.millrace");
  }

  @Override
  public void run(Arguments arguments, Session session) {
    NodeAccess.ClusterOptions clusterOptions =
        UpCommand.clusterOptions(arguments, arguments.value("--join"));
    NodeService service = service(arguments, session);
    // A cluster member has the file `gateways`, which lists the cluster's API addresses.
    boolean alreadyMember = Files.exists(service.home().resolve("gateways"));
    List<String> up = firstStart(arguments, clusterOptions, alreadyMember);
    service.prepare();
    new AppArmorProfile(root(session), tools(session))
        .installOrSuggest(arguments.flag("--apparmor"))
        .ifPresent(session::printNotice);
    new FusermountProfile(root(session), tools(session))
        .installOrSuggest(arguments.flag("--apparmor"), service.home())
        .ifPresent(session::printNotice);
    // Stop whatever runs on the data directory. Then make the first start outside systemd, create
    // the join token for a new cluster, and stop the node again so that systemd can start it.
    service.stop();
    Supervision supervision = session.access().supervision();
    supervision.stop(supervision.processes(service.home()));
    long beginNanos = Clock.system().nanoTime();
    Optional<URI> api;
    Optional<String> token = Optional.empty();
    try {
      requireSuccess(service.runMillrace(up), "start");
      api = node(service, session).flatMap(HomeProcess::api);
      if (clusterOptions.found() && !alreadyMember) {
        token =
            Optional.of(
                requireSuccess(
                    service.runMillrace(List.of("token", "--roles", ALL_ROLES, "--uses", "2")),
                    "make a token"));
      }
    } catch (MillraceException e) {
      supervision.stop(supervision.processes(service.home()));
      // If the service was running before this command stopped it, start it again.
      service.resume();
      throw e;
    }
    supervision.stop(supervision.processes(service.home()));
    Duration timeout = MIN_TIMEOUT.plusNanos(SLOWDOWN * (Clock.system().nanoTime() - beginNanos));
    service.start();
    api = await(service, api.isPresent(), timeout, session);
    report(service, api, token, session);
  }

  private static NodeService service(Arguments arguments, Session session) {
    Terminal.ProcessContext context = session.terminal().context();
    Path root = root(session);
    if (!Files.isDirectory(root.resolve("run/systemd/system"))) {
      throw refused(
          "this machine does not run systemd", "use 'millrace up --detach' with the same options");
    }
    if (!Files.isWritable(root.resolve("etc"))) {
      throw refused("installing a service requires root", "run the command with sudo");
    }
    Path launcher =
        Path.of(
            context
                .variable("MILLRACE_LAUNCHER")
                .orElseThrow(() ->
                    refused("MILLRACE_LAUNCHER is not set", "use the 'millrace' launcher script")));
    // Without `--home`, the service keeps the home of the last setup, or gets the default one.
    return new NodeService(
        root, tools(session), launcher, arguments.value("--home").map(_ -> session.home()));
  }

  private static Path root(Session session) {
    return Path.of(session.variable(NodeService.ROOT_VARIABLE).orElse("/"));
  }

  private static SystemTools tools(Session session) {
    return new SystemTools(session.terminal().err(), session.variable("PATH").orElse(""));
  }

  /// Builds the `up` command for the first start. A node that is new to a cluster gets its host
  /// name as the label `machine`, and a founder also gets its detected address. An existing member
  /// must keep both as they are: the label determines its failure domain (the nodes that can fail
  /// together). A standalone node needs neither.
  private static List<String> firstStart(
      Arguments arguments, NodeAccess.ClusterOptions clusterOptions, boolean alreadyMember) {
    List<String> words = new ArrayList<>(List.of("up", "--detach"));
    words.addAll(UpCommand.optionsAsTyped(arguments, "--join", "--listen", "--roles", "--label"));
    if (clusterOptions.found()) {
      words.add("--cluster");
    }
    if (alreadyMember || !(clusterOptions.found() || clusterOptions.token().isPresent())) {
      return words;
    }
    if (clusterOptions.found() && arguments.value("--listen").isEmpty()) {
      words.add(
          "--listen="
              + ThisMachine.address()
                  .orElseThrow(() ->
                      refused(
                          "this machine's network address could not be determined",
                          "specify it with --listen (see 'ip address')")));
    }
    ThisMachine.name()
        .filter(name ->
            name.matches(UpCommand.LABEL_REGEX) && !clusterOptions.labels().containsKey("machine"))
        .ifPresent(name -> words.add("--label=machine=" + name));
    return words;
  }

  private static String requireSuccess(SystemTools.Result result, String action) {
    if (result.status() != 0) {
      throw refused(
          "the node could not " + action, "fix the errors shown above, then run the command again");
    }
    return result.output();
  }

  private static Optional<HomeProcess> node(NodeService service, Session session) {
    return session.access().supervision().processes(service.home()).stream().findFirst();
  }

  /// Waits until the service runs, and returns the address of its API, if it has one.
  ///
  /// @param gateway whether the node served an API during the first start, in which case this waits
  ///   for the API too
  private static Optional<URI> await(
      NodeService service, boolean gateway, Duration timeout, Session session) {
    for (long left = timeout.dividedBy(PAUSE); left > 0; left--) {
      Optional<HomeProcess> node =
          node(service, session).filter(one -> !gateway || one.api().isPresent());
      if (node.isPresent()) {
        return node.get().api();
      }
      session.stop().pause(PAUSE);
    }
    throw service.withStartAdvice(
        refused("the service failed to start", "see 'journalctl -u " + NodeService.UNIT + "'"));
  }

  private static void report(
      NodeService service, Optional<URI> api, Optional<String> token, Session session) {
    List<String> lines = new ArrayList<>();
    lines.add(
        "The service %s runs as the user '%s' on %s, and starts at boot."
            .formatted(NodeService.UNIT, service.user(), service.home()));
    // Point the `millrace` commands of root, and of the user who ran sudo, at this node.
    if (api.isPresent()) {
      Stream.concat(Stream.of("root"), session.variable("SUDO_USER").stream())
          .distinct()
          .forEach(person ->
              lines.add(
                  service.connectUserToNode(person, api.get())
                      ? "Commands run by the user '%s' now use this node, with administrator permissions."
                          .formatted(person)
                      : "The user '%s' already has a different home, which was not changed. To use this node, rename ~/.millrace and run setup again."
                          .formatted(person)));
    }
    token.ifPresent(text ->
        lines.add(
            "Within an hour, run this on two more PCs. Keep it secret:\n\n  sudo millrace setup --join "
                + text));
    JsonFields fields =
        new JsonFields()
            .with("unit", NodeService.UNIT)
            .with("user", service.user())
            .with("home", service.home().toString())
            .with("api", api)
            .with("token", token);
    session.printResult(fields, String.join("\n", lines));
  }

  private static MillraceException refused(String why, String remedy) {
    return new MillraceException(ErrorCode.PRECONDITION_FAILED, "setup: " + why + ": " + remedy);
  }
}
