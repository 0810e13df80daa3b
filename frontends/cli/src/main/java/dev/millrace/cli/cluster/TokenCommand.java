package dev.millrace.cli.cluster;

import dev.millrace.cli.command.Arguments;
import dev.millrace.cli.command.Command;
import dev.millrace.cli.command.Session;
import dev.millrace.cli.command.Syntax;
import dev.millrace.cli.show.ClusterJsonViews;
import dev.millrace.cli.show.Printable;
import dev.millrace.cli.show.Table;
import dev.millrace.model.cluster.Role;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Set;

/// Creates, lists and revokes the tokens with which nodes join a cluster.
public final class TokenCommand implements Command {
  private static final String DEFAULT_ROLES = "storage,gateway,balancer,worker";
  private static final int MAX_USES = 999_999_999;

  @Override
  public void define(Syntax syntax) {
    syntax
        .value(
            "ROLES",
            "The roles that joining nodes may have (default: " + DEFAULT_ROLES + ")",
            "--roles")
        .value("N", "How many nodes can join with this token (default: 1)", "--uses")
        .value("TIME", "How long the token stays valid (default: 1h)", "--expires")
        .actions("--*", "ls", "revoke ID")
        .words("[ls|revoke ID]", 0, 2, "The action to perform. Omit it to create a token")
        .example("millrace token --roles storage --uses 3 --expires 10min");
  }

  @Override
  public void run(Arguments arguments, Session session) {
    switch (arguments.action()) {
      case "ls" -> list(session);
      case "revoke" -> {
        String id = arguments.word(1);
        session.cluster().revokeToken(id);
        session.printResult(Map.of("revoked", id), "revoked token " + Printable.of(id));
      }
      default -> create(arguments, session);
    }
  }

  private static void create(Arguments arguments, Session session) {
    int uses = arguments.count("--uses", MAX_USES).orElse(1);
    Duration lifetime =
        arguments.duration("--expires", "10min, 1h or 7d").orElse(Duration.ofHours(1));
    Set<Role> roles = Role.parseAll(arguments.value("--roles").orElse(DEFAULT_ROLES));
    String token = session.cluster().createToken(roles, uses, lifetime);
    session.printResult(Map.of("token", token), token);
    session.hint("the token is shown only once: run 'millrace up --join TOKEN' on the new machine");
  }

  private static void list(Session session) {
    session.list(
        session.cluster().tokens().stream(),
        ClusterJsonViews::token,
        new Table("TOKEN", ">USES", "EXPIRES", "ROLES"),
        token ->
            List.of(
                token.id(),
                token.usesLeft(),
                session.time(token.expiresMillis()),
                String.join(",", Role.names(token.roles()))));
  }
}
