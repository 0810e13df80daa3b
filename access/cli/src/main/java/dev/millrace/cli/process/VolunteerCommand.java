package dev.millrace.cli.process;

import dev.millrace.base.ByteUnits;
import dev.millrace.base.MillraceException;
import dev.millrace.base.Text;
import dev.millrace.cli.command.Arguments;
import dev.millrace.cli.command.Command;
import dev.millrace.cli.command.NodeAccess;
import dev.millrace.cli.command.Session;
import dev.millrace.cli.command.Syntax;
import dev.millrace.cli.command.UsageException;
import dev.millrace.client.login.Login;
import dev.millrace.http.Hosts;
import dev.millrace.http.client.ClientSocket;
import dev.millrace.http.tls.Fingerprint;
import dev.millrace.model.Endpoint;
import dev.millrace.model.VolunteerLimits;
import java.net.InetSocketAddress;
import java.net.URI;
import java.util.Locale;
import java.util.Optional;
import java.util.stream.Stream;

/// Lends this PC to a cluster.
public final class VolunteerCommand implements Command {
  private static final String TOKEN_VARIABLE = "MILLRACE_VOLUNTEER_TOKEN";
  private static final int USUAL_PROXY_PORT = 80;

  @Override
  public void define(Syntax syntax) {
    syntax
        .words("URL", 1, 1, "The address of a gateway, as 'millrace volunteers add' prints it")
        .value("TOKEN", "The token of this PC (default: " + TOKEN_VARIABLE + ")", "--token")
        .value("SHA256", "Accept the certificate with this fingerprint", "--fingerprint")
        .value("HOST:PORT", "Connect through this HTTP proxy (default: https_proxy)", "--proxy")
        .value("N", "The most cores to use, such as 1.5 (default: half of them)", "--cores")
        .value("SIZE", "The most memory to use (default: 1GiB)", "--memory")
        .value("FROM-TO", "Work only in these hours, such as 18-08", "--hours")
        .flag("Pause while other programs use the processors", "--only-when-idle")
        .flag("Keep the limits by measuring and pausing alone", "--no-control-group")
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
    session.access().volunteer(request, session::remark, session.terminal());
    session.remark("stopped; its tasks were handed back");
  }

  private static NodeAccess.VolunteerRequest request(Arguments arguments, Session session) {
    String token =
        arguments
            .value("--token")
            .or(() -> session.terminal().surroundings().variable(TOKEN_VARIABLE))
            .filter(text -> text.matches("[!-~]+"))
            .orElseThrow(() ->
                new UsageException(
                    "the token is missing or damaged: add --token as 'millrace volunteers add' prints it"));
    URI url = Login.server(arguments.word(0));
    var limits =
        new VolunteerLimits(
            arguments
                .value("--cores")
                .map(VolunteerCommand::cores)
                .orElse(Runtime.getRuntime().availableProcessors() / 2.0),
            arguments.value("--memory").map(ByteUnits::parse).orElse(ByteUnits.GIB),
            arguments.value("--hours"),
            arguments.flag("--only-when-idle"));
    var gateway =
        new ClientSocket.Address(
            url,
            arguments.value("--fingerprint").map(Fingerprint::parse),
            arguments
                .value("--proxy")
                .or(() -> usualProxy(url, session))
                .map(VolunteerCommand::proxy));
    return new NodeAccess.VolunteerRequest(
        gateway, token, limits, !arguments.flag("--no-control-group"));
  }

  private static double cores(String text) {
    if (!text.matches("[0-9]{1,4}(\\.[0-9]{1,3})?")) {
      throw new UsageException(
          "--cores '" + Text.printable(text) + "': not a number: write one such as 1.5");
    }
    return Double.parseDouble(text);
  }

  /// The proxy that curl would use.
  private static Optional<String> usualProxy(URI url, Session session) {
    String host = Endpoint.of(url).host();
    boolean direct =
        Hosts.isLoopback(host)
            || Stream.of(variable("no_proxy", session).orElse("").split(",", -1))
                .map(name -> name.strip().replaceFirst("^\\.", ""))
                .anyMatch(name -> name.equals("*") || ("." + host).endsWith("." + name));
    return direct ? Optional.empty() : variable("https_proxy", session);
  }

  private static Optional<String> variable(String name, Session session) {
    var surroundings = session.terminal().surroundings();
    return surroundings
        .variable(name)
        .or(() -> surroundings.variable(name.toUpperCase(Locale.ROOT)));
  }

  private static InetSocketAddress proxy(String text) {
    try {
      URI url = URI.create(text.contains("://") ? text : "http://" + text);
      if (url.getScheme().equals("http") && url.getHost() != null && url.getUserInfo() == null) {
        return InetSocketAddress.createUnresolved(
            url.getHost(), url.getPort() < 0 ? USUAL_PROXY_PORT : url.getPort());
      }
    } catch (IllegalArgumentException _) {
      // refused below
    }
    // The text is not repeated, because it may have a password.
    throw new UsageException(
        "proxy: not an HTTP proxy without a password: write --proxy HOST:PORT");
  }
}
