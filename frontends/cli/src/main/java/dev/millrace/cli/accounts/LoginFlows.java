package dev.millrace.cli.accounts;

import dev.millrace.base.ErrorCode;
import dev.millrace.base.MillraceException;
import dev.millrace.cli.command.Arguments;
import dev.millrace.cli.command.Passwords;
import dev.millrace.cli.command.Session;
import dev.millrace.cli.show.Printable;
import dev.millrace.client.Millrace;
import dev.millrace.client.operation.AccountOperations;
import dev.millrace.client.operation.AccountOperations.Issued;
import dev.millrace.client.operation.SignInOperations;
import dev.millrace.client.operation.SignInOperations.BeginApproval;
import dev.millrace.client.operation.SignInOperations.DeviceState;
import dev.millrace.client.operation.SignInOperations.PendingApproval;
import dev.millrace.client.operation.SignInOperations.PollApproval;
import java.io.Console;
import java.net.URI;
import java.time.Duration;
import java.util.Optional;
import java.util.function.Supplier;

/// The ways in which `millrace login` signs in to a server: with a password, or by approval in the
/// web console.
final class LoginFlows {
  private static final Optional<String> LABEL = Optional.of("millrace login");

  /// How much the polling interval grows when the server asks the client to slow down (RFC 8628,
  /// section 3.5).
  private static final int SLOW_DOWN_SECONDS = 5;

  private LoginFlows() {}

  /// Signs in with a password, and with a code if the account has a second factor.
  static Issued byPassword(Millrace server, String user, Arguments arguments, Session session) {
    String password = Passwords.read(arguments, session);
    try {
      return server.call(
          AccountOperations.SIGN_IN,
          new AccountOperations.SignIn(user, password, LABEL, arguments.value("--code")));
    } catch (MillraceException e) {
      if (e.code() != ErrorCode.SECOND_FACTOR_NEEDED) {
        throw e;
      }
      Console console = session.console();
      if (console == null) {
        throw new MillraceException(e.code(), e.getMessage() + ", using --code", e);
      }
      Optional<String> code =
          Optional.ofNullable(console.readLine("Code from your app, or a recovery code: "));
      return server.call(
          AccountOperations.SIGN_IN, new AccountOperations.SignIn(user, password, LABEL, code));
    }
  }

  /// Signs in by having the user approve the login in the server's console.
  static Issued inBrowser(Millrace server, URI address, Session session) {
    PendingApproval pending =
        server.call(SignInOperations.BEGIN_APPROVAL, new BeginApproval(LABEL));
    printInstructions(address + pending.path(), pending.userCode(), session);
    return await(
        () -> server.call(SignInOperations.POLL_APPROVAL, new PollApproval(pending.secret())),
        pending.intervalSeconds(),
        pending.lifeSeconds(),
        session);
  }

  private static void printInstructions(String url, String code, Session session) {
    session.printNotice(
        "open " + Printable.of(url) + " in a browser, and confirm the code " + Printable.of(code));
  }

  private static Issued await(
      Supplier<DeviceState> poll, long intervalSeconds, long lifetimeSeconds, Session session) {
    long pauseSeconds = Math.max(1, intervalSeconds);
    for (long waited = 0; waited < lifetimeSeconds; waited += pauseSeconds) {
      for (long second = 0; second < pauseSeconds; second++) {
        session.stop().pause(Duration.ofSeconds(1));
      }
      DeviceState state = poll.get();
      if (state.session().isPresent()) {
        return state.session().get();
      }
      pauseSeconds += state.slowDown() ? SLOW_DOWN_SECONDS : 0;
    }
    throw new MillraceException(
        ErrorCode.UNAUTHENTICATED,
        "sign-in: the code was not confirmed in time: run 'millrace login' again");
  }
}
