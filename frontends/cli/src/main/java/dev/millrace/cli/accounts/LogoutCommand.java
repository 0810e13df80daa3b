package dev.millrace.cli.accounts;

import dev.millrace.base.ErrorCode;
import dev.millrace.base.MillraceException;
import dev.millrace.cli.command.Arguments;
import dev.millrace.cli.command.Command;
import dev.millrace.cli.command.Session;
import dev.millrace.cli.command.Syntax;
import dev.millrace.client.Millrace;
import dev.millrace.client.login.Login;
import dev.millrace.client.operation.AccountOperations;
import dev.millrace.client.operation.Operation;
import java.nio.file.Path;
import java.util.Map;
import java.util.Optional;

/// `millrace logout` removes the login saved in the data directory, and revokes its session on the
/// server. A personal token (`login --token-stdin`) is not revoked.
public final class LogoutCommand implements Command {
  @Override
  public void define(Syntax syntax) {
    syntax.example("millrace logout");
  }

  @Override
  public void run(Arguments arguments, Session session) {
    Path home = session.home();
    Optional<Login> login = Login.find(home);
    if (login.isEmpty()) {
      session.printResult(Map.of("loggedOut", false), "not logged in");
      return;
    }
    Login.remove(home);
    endSession(login.get(), home).ifPresent(session::report);
    Login.forgetGateways(home);
    session.printResult(
        Map.of("loggedOut", true),
        "logged out of "
            + login.get().server()
            + (session.access().runsNodes() ? "; commands use the home " + home + " again" : ""));
  }

  /// Revokes the session on the server. Returns the failure if the session may still be valid.
  static Optional<MillraceException> endSession(Login login, Path home) {
    try (Millrace server = login.connect(home)) {
      var _ = server.call(AccountOperations.SIGN_OUT, Operation.NONE);
      return Optional.empty();
    } catch (MillraceException e) {
      if (e.code() == ErrorCode.UNAUTHENTICATED) {
        return Optional.empty();
      }
      return Optional.of(
          new MillraceException(
              e.code(),
              "session of %s at %s: you are logged out on this machine, but the session could not be revoked on the server (%s): revoke it on your account page in the console"
                  .formatted(login.user(), login.server(), e.getMessage()),
              e));
    }
  }
}
