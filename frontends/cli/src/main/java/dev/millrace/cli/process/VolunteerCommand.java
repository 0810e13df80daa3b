package dev.millrace.cli.process;

import dev.millrace.base.ByteUnits;
import dev.millrace.base.MillraceException;
import dev.millrace.cli.command.Arguments;
import dev.millrace.cli.command.Command;
import dev.millrace.cli.command.NodeAccess;
import dev.millrace.cli.command.Session;
import dev.millrace.cli.command.Syntax;
import dev.millrace.cli.command.UsageException;
import dev.millrace.client.login.Login;
import dev.millrace.http.client.ClientSocket;
import dev.millrace.http.client.ProxyChoice;
import dev.millrace.http.tls.Fingerprint;
import dev.millrace.model.VolunteerLimits;
import java.net.URI;

/// Runs this PC as a volunteer, which contributes spare CPU time to a cluster.
public final class VolunteerCommand implements Command {
  private static final String TOKEN_VARIABLE = "MILLRACE_VOLUNTEER_TOKEN";

  @Override
  public void define(Syntax syntax) {
    syntax
        .words("URL", 1, 1, "The gateway address printed by 'millrace volunteers add'")
        .value(
            "TOKEN",
            "This PC's volunteer token (default: the value of " + TOKEN_VARIABLE + ")",
            "--token")
        .value("SHA256", "Trust the server certificate that has this fingerprint", "--fingerprint")
        .value("HOST:PORT", "Connect through this HTTP proxy (default: https_proxy)", "--proxy")
        .value(
            "N",
            "The maximum number of cores to use, such as 1.5 (default: half of them)",
            "--cores")
        .value("SIZE", "The maximum amount of memory to use (default: 1GiB)", "--memory")
        .value("FROM-TO", "Run tasks only during these hours, such as 18-08", "--hours")
        .flag("Pause while other programs are using the CPU", "--only-when-idle")
        .flag(
            "Enforce the limits by monitoring usage and pausing, instead of with a cgroup",
            "--no-control-group")
        .example(
            "millrace volunteer https://files.example.org --token TOKEN --cores 1.5 --hours 18-08");
  }

  @Override
  public void run(Arguments arguments, Session session) {
    NodeAccess.VolunteerRequest request;
    try {
      request = request(arguments, session);
    } catch (MillraceException e) {
      throw UsageException.ofProgram(String.valueOf(e.getMessage()));
    }
    session.access().volunteer(request, session::printNotice, session.terminal());
    session.printNotice("stopped; its tasks were handed back");
  }

  private static NodeAccess.VolunteerRequest request(Arguments arguments, Session session) {
    String token =
        arguments
            .value("--token")
            .or(() -> session.variable(TOKEN_VARIABLE))
            .filter(text -> text.matches("[!-~]+"))
            .orElseThrow(() ->
                new UsageException(
                    "the token is missing or invalid: use the --token printed by 'millrace volunteers add'"));
    URI url = Login.server(arguments.word(0));
    var limits =
        new VolunteerLimits(
            arguments.decimal("--cores").orElse(Runtime.getRuntime().availableProcessors() / 2.0),
            arguments.value("--memory").map(ByteUnits::parse).orElse(ByteUnits.GIB),
            arguments.value("--hours"),
            arguments.flag("--only-when-idle"));
    var gateway =
        new ClientSocket.Address(
            url,
            arguments.value("--fingerprint").map(Fingerprint::parse),
            arguments
                .value("--proxy")
                .map(text -> ProxyChoice.parse(text, "proxy", "use --proxy HOST:PORT"))
                .or(() -> ProxyChoice.forTunnel(url, session::variable)));
    return new NodeAccess.VolunteerRequest(
        gateway, token, limits, !arguments.flag("--no-control-group"));
  }
}
