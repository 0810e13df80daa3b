package dev.millrace.cli.accounts;

import static java.nio.charset.StandardCharsets.UTF_8;

import dev.millrace.cli.command.Arguments;
import dev.millrace.cli.command.Command;
import dev.millrace.cli.command.Session;
import dev.millrace.cli.command.Syntax;
import dev.millrace.cli.show.ClusterJsonViews;
import dev.millrace.cli.show.Printable;
import dev.millrace.cli.show.Table;
import dev.millrace.client.operation.RecordJson;
import dev.millrace.model.cluster.ClientRight;
import dev.millrace.model.cluster.IssuedKey;
import java.util.List;
import java.util.Map;

/// Lists, issues and revokes the keys with which programs connect by ZeroMQ.
public final class ClientsCommand implements Command {
  @Override
  public void define(Syntax syntax) {
    syntax
        .value(
            "RIGHTS",
            "Permissions for the new key: one or more of read,write,work (default: read)",
            "--rights")
        .actions("", "add NAME --*", "revoke ID")
        .words("[add NAME|revoke ID]", 0, 2, "The action to perform. Omit it to list the keys")
        .example("millrace clients add camera --rights write > camera.key");
  }

  @Override
  public void run(Arguments arguments, Session session) {
    switch (arguments.action()) {
      case "add" -> {
        List<String> rights = List.of(arguments.value("--rights").orElse("read").split(",", -1));
        IssuedKey key =
            session.cluster().issueClientKey(arguments.word(1), ClientRight.parseAll(rights));
        session.line(new String(RecordJson.bytes(key), UTF_8));
        session.hint("the key is shown only once: keep it in a file that others can't read");
      }
      case "revoke" -> {
        String id = arguments.word(1);
        session.cluster().revokeClientKey(id);
        session.printResult(Map.of("revoked", id), "revoked client key " + Printable.of(id));
      }
      default -> list(session);
    }
  }

  private static void list(Session session) {
    session.list(
        session.cluster().clientKeys().stream(),
        ClusterJsonViews::clientKey,
        new Table("KEY", "NAME", "RIGHTS"),
        key ->
            List.of(
                key.id().brief(), key.name(), String.join(",", ClientRight.names(key.rights()))));
  }
}
