package dev.millrace.cli.process;

import dev.millrace.base.Text;
import dev.millrace.cli.command.Arguments;
import dev.millrace.cli.command.Command;
import dev.millrace.cli.command.NodeAccess;
import dev.millrace.cli.command.Passwords;
import dev.millrace.cli.command.Session;
import dev.millrace.cli.command.Syntax;
import dev.millrace.cli.command.UsageException;
import dev.millrace.cli.command.ValueParser;
import dev.millrace.model.cluster.Role;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/// `millrace up` starts the node, and runs it until it is stopped. It can also make the node join a
/// cluster (`--join`) or create a new one (`--cluster`).
public final class UpCommand implements Command {
  private static final int LAST_PORT = 65_535;

  /// The valid names and values of node labels, such as `rack=r1`. The characters are restricted
  /// because labels become part of the names of failure domains (groups of nodes that could fail
  /// together), and appear in tables and in monitors' commands.
  static final String LABEL_REGEX = "[\\p{L}\\p{N}][\\p{L}\\p{N}._-]{0,62}";

  @Override
  public void define(Syntax syntax) {
    syntax
        .flag("Run the node in the background. Stop it with 'millrace down'", "--detach")
        .value("PORT", "The HTTP API port (0 picks a free port)", "--port")
        .values("KEY=VALUE", "Override a millrace.toml setting", "--set")
        .flag(
            "Start a new cluster with this node as its first member, keeping its files",
            "--cluster")
        .value("TOKEN", "Join a cluster using a token from 'millrace token'", "--join")
        .flag("Like --join, but read the token from standard input", "--join-stdin")
        .value("ADDRESS", "The address that other nodes use to reach this machine", "--listen")
        .value(
            "ROLES",
            "Use only these of the roles that the token allows (comma-separated)",
            "--roles")
        .values(
            "KEY=VALUE",
            "Add a label to the node. The labels zone, rack and machine identify nodes that could fail together",
            "--label")
        .example("millrace up --detach")
        .example("millrace up --cluster --listen 10.0.0.1 --label machine=alpha");
  }

  @Override
  public void run(Arguments arguments, Session session) {
    Map<String, String> settings = keyValuePairs(arguments, "--set", "setting");
    arguments
        .value("--port")
        .ifPresent(text -> settings.put("api.port", Integer.toString(port(text))));
    arguments.value("--listen").ifPresent(address -> settings.put("cluster.listen", address));
    var request =
        new NodeAccess.UpRequest(
            session.home(), settings, clusterOptions(arguments, token(arguments, session)));
    // Either way, the result is passed to `session.status`, which sets the exit status.
    if (arguments.flag("--detach")) {
      // The node runs in another process, so pass the options on. `--wait` is a global option: it
      // says how long to wait if another command has the node's home folder open.
      List<String> options =
          optionsAsTyped(
              arguments, "--port", "--set", "--join", "--listen", "--roles", "--label", "--wait");
      // `found()` means "found (create) a new cluster".
      if (request.clusterOptions().found()) {
        options.add("--cluster");
      }
      session.status(
          session
              .access()
              .supervision()
              .detach(session.home(), options, session.terminal(), session.stop()));
    } else {
      session.status(session.access().up(request, session.lockTimeout(), session.terminal()));
    }
  }

  /// Returns the given options with their values, to pass on to another process.
  static List<String> optionsAsTyped(Arguments arguments, String... options) {
    List<String> words = new ArrayList<>();
    for (String option : options) {
      arguments.values(option).forEach(value -> words.addAll(List.of(option, value)));
    }
    return words;
  }

  /// Returns the join token from `--join` or standard input, or empty if none was given.
  private static Optional<String> token(Arguments arguments, Session session) {
    if (!arguments.flag("--join-stdin")) {
      return arguments.value("--join");
    }
    if (arguments.flag("--detach") || arguments.value("--join").isPresent()) {
      throw new UsageException(
          "--join-stdin can't be combined with --join or --detach: use --join TOKEN instead");
    }
    return Optional.of(Passwords.firstLine(session.terminal().in()));
  }

  static NodeAccess.ClusterOptions clusterOptions(Arguments arguments, Optional<String> token) {
    boolean createsCluster = arguments.flag("--cluster");
    if (createsCluster && token.isPresent()) {
      throw new UsageException(
          "--cluster and --join can't be combined: use --cluster on the first machine only");
    }
    Set<Role> roles = arguments.value("--roles").map(Role::parseAll).orElse(Set.of());
    return new NodeAccess.ClusterOptions(createsCluster, token, roles, labels(arguments));
  }

  private static Map<String, String> labels(Arguments arguments) {
    Map<String, String> labels = keyValuePairs(arguments, "--label", "label");
    labels.forEach((key, value) -> {
      if (!key.matches(LABEL_REGEX) || !value.matches(LABEL_REGEX)) {
        throw ValueParser.invalidValue(
            "label",
            key + "=" + value,
            "invalid label: the name and value must each have 1 to 63 letters, digits, '.', '_' or '-', and start with a letter or digit");
      }
    });
    return labels;
  }

  /// Parses the values of a repeatable `KEY=VALUE` option.
  ///
  /// @param noun what an error message calls one pair, such as `setting`
  static Map<String, String> keyValuePairs(Arguments arguments, String option, String noun) {
    Map<String, String> pairs = new LinkedHashMap<>();
    for (String pair : arguments.values(option)) {
      int equals = pair.indexOf('=');
      if (equals < 1) {
        throw new UsageException(
            noun + " '" + Text.printable(pair) + "' needs a value: use " + option + " KEY=VALUE");
      }
      pairs.put(pair.substring(0, equals), pair.substring(equals + 1));
    }
    return pairs;
  }

  private static int port(String text) {
    String remedy = "invalid port: use a number from 0 to " + LAST_PORT;
    int port = ValueParser.parse("port", text, Integer::valueOf, remedy);
    if (port < 0 || port > LAST_PORT) {
      throw ValueParser.invalidValue("port", text, remedy);
    }
    return port;
  }
}
