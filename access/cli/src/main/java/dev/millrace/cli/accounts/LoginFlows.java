package dev.millrace.cli.accounts;

import dev.millrace.base.ErrorCode;
import dev.millrace.base.MillraceException;
import dev.millrace.cli.command.Arguments;
import dev.millrace.cli.command.Passwords;
import dev.millrace.cli.command.Session;
import dev.millrace.cli.command.UsageException;
import dev.millrace.cli.show.Printable;
import dev.millrace.client.Millrace;
import dev.millrace.client.operation.AccountOperations;
import dev.millrace.client.operation.AccountOperations.Issued;
import dev.millrace.client.operation.Operation;
import dev.millrace.client.operation.SignInOperations;
import dev.millrace.client.operation.SignInOperations.DeviceFlow;
import dev.millrace.client.operation.SignInOperations.DeviceState;
import dev.millrace.client.operation.SignInOperations.PollDevice;
import java.io.Console;
import java.time.Duration;
import java.util.Optional;

/// The two ways in which `login` gets a session.
final class LoginFlows {
  private static final Optional<String> LABEL = Optional.of("millrace login");

  /// RFC 8628, 3.5.
  private static final int SLOW_DOWN_SECONDS = 5;

  private LoginFlows() {}

  /// With a password, and with a code if the account has a second factor.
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
      Console console = session.terminal().surroundings().errIsTerminal() ? System.console() : null;
      if (console == null) {
        throw new MillraceException(e.code(), e.getMessage() + ", with --code", e);
      }
      Optional<String> code =
          Optional.ofNullable(console.readLine("Code of your app, or a recovery code: "));
      return server.call(
          AccountOperations.SIGN_IN, new AccountOperations.SignIn(user, password, LABEL, code));
    }
  }

  /// With the device flow of the server's OpenID provider.
  static Issued inBrowser(Millrace server, Session session) {
    if (!hasProvider(server)) {
      throw noAccount();
    }
    DeviceFlow flow = server.call(SignInOperations.BEGIN_DEVICE, Operation.NONE);
    session.remark(
        "open "
            + Printable.of(flow.url())
            + " in a browser, and confirm the code "
            + Printable.of(flow.userCode()));
    long pauseSeconds = Math.max(1, flow.intervalSeconds());
    for (long waited = 0; waited < flow.lifeSeconds(); waited += pauseSeconds) {
      pause(pauseSeconds, session);
      DeviceState state =
          server.call(
              SignInOperations.POLL_DEVICE, new PollDevice(flow.deviceCode(), flow.seed(), LABEL));
      if (state.session().isPresent()) {
        return state.session().get();
      }
      pauseSeconds += state.slowDown() ? SLOW_DOWN_SECONDS : 0;
    }
    throw new MillraceException(
        ErrorCode.UNAUTHENTICATED,
        "sign-in: the code was not confirmed in time: run 'millrace login' again");
  }

  static UsageException noAccount() {
    return new UsageException("no account is named: add --user NAME");
  }

  private static boolean hasProvider(Millrace server) {
    try {
      return server.call(SignInOperations.METHODS, Operation.NONE).openId().isPresent();
    } catch (MillraceException e) {
      if (e.code().kind() != ErrorCode.Kind.USER) {
        throw e;
      }
      return false; // A server of release 0.2 lacks the route.
    }
  }

  private static void pause(long seconds, Session session) {
    try {
      for (long second = 0; second < seconds; second++) {
        Thread.sleep(Duration.ofSeconds(1));
        session.stop().check();
      }
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      throw new MillraceException(
          ErrorCode.INTERRUPTED, "sign-in: interrupted: run 'millrace login' again", e);
    }
  }
}
