package dev.millrace.console.connect;

import dev.millrace.base.MillraceException;
import dev.millrace.client.access.KeyLimit;
import dev.millrace.client.operation.AccessKeyOperations;
import dev.millrace.client.operation.AccountOperations;
import dev.millrace.console.frame.ConsoleRequest;
import dev.millrace.console.frame.Form;
import dev.millrace.console.frame.Routes;
import dev.millrace.http.Hosts;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;

/// The Connect page, which helps a user set up the command line, Python or rclone. It creates a
/// token or an access key, and shows it only once, inside ready-to-paste setup commands.
public final class ConnectPages {
  private enum Tool {
    COMMAND_LINE,
    PYTHON,
    RCLONE
  }

  /// The form on which the user chooses a tool and an operating system.
  ///
  /// @param localOnly whether the console was opened at a loopback address, which other computers
  ///   can't use
  /// @param uncoveredHost the S3 endpoint's host name if the server's certificate doesn't cover it,
  ///   in which case rclone would refuse to connect. Otherwise empty
  public record Choice(ClientSystem system, boolean localOnly, Optional<String> uncoveredHost) {}

  /// The setup instructions for the chosen tool.
  ///
  /// @param credential "token" or "access key"
  /// @param label the name that the user gave to the new credential
  /// @param localOnly whether the instructions use a loopback address
  public record Setup(
      String title,
      String credential,
      String label,
      boolean localOnly,
      List<SetupSteps.Step> steps) {}

  private final GatewayEndpoints endpoints;

  private ConnectPages(GatewayEndpoints endpoints) {
    this.endpoints = endpoints;
  }

  public static void addTo(Routes routes, GatewayEndpoints endpoints) {
    ConnectPages pages = new ConnectPages(endpoints);
    routes.get("/connect", pages::show);
    routes.post("/connect", pages::create);
  }

  private void show(ConsoleRequest request) {
    ClientTarget s3 = s3(request);
    request.page(
        "connect/connect",
        new Choice(
            ClientSystem.ofUserAgent(request.exchange().header("User-Agent").orElse("")),
            Hosts.isLoopbackUrl(request.origin()),
            s3.certificateCoversHost() ? Optional.empty() : Optional.of(s3.host())));
  }

  private void create(ConsoleRequest request) {
    Form form = request.form();
    Tool tool = chosen(form, "tool", Tool.values());
    String label = form.required("label");
    Optional<Long> lifeMillis = form.number("days").map(TimeUnit.DAYS::toMillis);
    // The `only` field restricts the credential to `BUCKET` or `BUCKET/PREFIX`.
    Optional<KeyLimit> limit =
        KeyLimit.parse(form.optional("only"), /* rights= */ Optional.empty());
    // rclone uses the S3 API with an access key. The other tools use Millrace's API with a token.
    ClientTarget target =
        tool == Tool.RCLONE ? s3(request) : endpoints.api(consoleUrl(request), isProxied(request));
    var steps =
        new SetupSteps(
            chosen(form, "system", ClientSystem.values()),
            target,
            limit.map(it -> it.bucket().orElseThrow() + "/" + it.prefix()));
    boolean local = Hosts.isLoopbackUrl(target.url());
    // Only one of these two requests is sent. An empty `user` selects the caller's own account.
    var tokenRequest =
        new AccountOperations.CreateToken(/* user= */ Optional.empty(), label, lifeMillis, limit);
    var keyRequest =
        new AccessKeyOperations.CreateKey(
            /* user= */ Optional.empty(), label, lifeMillis, limit, /* policy= */ Optional.empty());
    request.page(
        "connect/setup",
        switch (tool) {
          case COMMAND_LINE ->
              new Setup(
                  "Command line",
                  "token",
                  label,
                  local,
                  steps.commandLine(
                      request.call(AccountOperations.CREATE_TOKEN, tokenRequest).token()));
          case PYTHON ->
              new Setup(
                  "Python",
                  "token",
                  label,
                  local,
                  steps.python(request.call(AccountOperations.CREATE_TOKEN, tokenRequest).token()));
          case RCLONE ->
              new Setup(
                  "Network drive",
                  "access key",
                  label,
                  local,
                  steps.rclone(request.call(AccessKeyOperations.CREATE, keyRequest)));
        });
  }

  /// Returns the S3 endpoint that clients should use. The caller's access keys are listed only
  /// because that response includes the endpoint.
  private ClientTarget s3(ConsoleRequest request) {
    var keys =
        request.call(AccessKeyOperations.LIST, new AccountOperations.OfUser(Optional.empty()));
    return endpoints.s3(consoleUrl(request), isProxied(request), keys.endpoint());
  }

  /// Returns the console's URL as the browser sees it, including any base path and without a
  /// trailing slash, such as `https://example.org/millrace`.
  private static String consoleUrl(ConsoleRequest request) {
    return request.origin() + request.exchange().external("/").replaceFirst("/$", "");
  }

  /// Returns whether the request came through a reverse proxy. The headers don't have to be
  /// trustworthy, because they affect only the sender's own instructions.
  private static boolean isProxied(ConsoleRequest request) {
    return !request.exchange().headersWithPrefix("x-forwarded-").isEmpty();
  }

  private static <E extends Enum<E>> E chosen(Form form, String field, E[] options) {
    String value = form.required(field);
    return Stream.of(options)
        .filter(option -> option.name().equals(value))
        .findFirst()
        .orElseThrow(
            () -> MillraceException.invalid(field + ": unknown choice: select one from the list"));
  }
}
