package dev.millrace.cli.accounts;

import dev.millrace.base.ErrorCode;
import dev.millrace.base.MillraceException;
import dev.millrace.base.Text;
import dev.millrace.cli.command.Arguments;
import dev.millrace.cli.command.Command;
import dev.millrace.cli.command.ExitStatus;
import dev.millrace.cli.command.Session;
import dev.millrace.cli.command.Syntax;
import dev.millrace.cli.command.UsageException;
import dev.millrace.cli.command.ValueParser;
import dev.millrace.cli.show.Printable;
import dev.millrace.cli.show.Table;
import dev.millrace.client.operation.AccountOperations;
import dev.millrace.client.operation.AccountOperations.Named;
import dev.millrace.client.operation.AccountOperations.User;
import dev.millrace.client.operation.SignInAdminOperations;
import dev.millrace.client.operation.SignInAdminOperations.ChangeSignIn;
import dev.millrace.client.operation.SignInAdminOperations.LinkAccount;
import dev.millrace.client.operation.SignInAdminOperations.MoveIssuer;
import dev.millrace.client.operation.SignInAdminOperations.SignInFinding;
import dev.millrace.client.operation.SignInAdminOperations.SignInReport;
import dev.millrace.client.operation.SignInAdminOperations.SignInState;
import dev.millrace.client.operation.SignInAdminOperations.TestSignIn;
import dev.millrace.tables.TextFile;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Collectors;

/// Implements `millrace sign-in`, which shows, changes and tests the sign-in settings, and links
/// accounts to LDAP or OpenID Connect identities. Such an identity consists of an *issuer* (the
/// directory or provider) and a *subject* (the person's id there).
public final class SignInCommand implements Command {
  private static final int MAX_FILE_BYTES = 1 << 20;

  @Override
  public void define(Syntax syntax) {
    syntax.actions(
        "show",
        "set KEY=VALUE…",
        "test [KEY=VALUE…] --user",
        "check",
        "ls",
        "link NAME ldap|oidc PERSON",
        "unlink NAME",
        "move-issuer OLD-ISSUER");
    syntax
        .value("NAME", "test: look up this user in the LDAP directory", "--user")
        .actionWords(
            "An empty VALUE restores the default. Use @FILE to read a value from a file, or @- to read it from standard input. Repeat a KEY to set a list of values")
        .example(
            "millrace sign-in set ldap.url=ldaps://dc1.example.org ldap.bind-password=@secret.txt")
        .example("millrace sign-in test --user anna")
        .example("millrace sign-in set sign-in.second-factor=everyone sign-in.idle-minutes=30");
  }

  @Override
  public void run(Arguments arguments, Session session) {
    switch (arguments.action()) {
      case "show" -> show(session.call(SignInAdminOperations.SHOW), session);
      case "set" -> {
        var request = new ChangeSignIn(values(arguments, session));
        session.printResult(
            session.call(SignInAdminOperations.CHANGE, request),
            "saved " + String.join(", ", request.values().keySet()));
      }
      case "test" ->
          test(
              new TestSignIn(
                  values(arguments, session),
                  arguments.value("--user"),
                  /* redirectUri= */ Optional.empty()),
              session);
      case "check" -> {
        SignInState state = session.call(SignInAdminOperations.CHECK);
        session.printResult(
            state,
            state.problems().isEmpty()
                ? "checked for users who have left; run 'millrace sign-in ls' to see the result"
                : "the check is not complete");
        state.problems().forEach(problem -> session.report(ErrorCode.CONFIGURATION, problem));
      }
      case "ls" -> list(session.call(AccountOperations.LIST_USERS).users(), session);
      case "link" -> {
        // The words are `link NAME ldap|oidc PERSON`, numbered from 0.
        boolean ldap =
            ValueParser.oneOf(ValueParser.WORD, arguments.word(2), "ldap", "oidc").equals("ldap");
        Optional<String> person = Optional.of(arguments.word(3));
        var request =
            ldap
                ? new LinkAccount(arguments.word(1), person, /* subject= */ Optional.empty())
                : new LinkAccount(arguments.word(1), /* ldapName= */ Optional.empty(), person);
        User user = session.call(SignInAdminOperations.LINK, request);
        session.printResult(user, "linked " + user.name() + ", and removed its local password");
      }
      case "unlink" -> {
        User user = session.call(SignInAdminOperations.UNLINK, new Named(arguments.word(1)));
        session.printResult(
            user,
            "%s is a local account, and %s; to let the user sign in, run 'millrace users invite %s'"
                .formatted(user.name(), UsersCommand.stateLabel(user), user.name()));
      }
      // The remaining action, `move-issuer`, relinks an old provider's accounts to the current one.
      default ->
          list(
              session
                  .call(SignInAdminOperations.MOVE_ISSUER, new MoveIssuer(arguments.word(1)))
                  .users(),
              session);
    }
  }

  /// Prints one `KEY = VALUE` line for each setting. A secret that has been set (`changed` from its
  /// default) is shown as `(secret)`, and the values of a list are separated by semicolons.
  private static void show(SignInState state, Session session) {
    session.printResult(
        state,
        state.settings().stream()
            .map(it ->
                it.key()
                    + " = "
                    + (it.secret() && it.changed()
                        ? "(secret)"
                        : Text.printable(it.value().replace("\n", "; ")))
                    + (it.fromFile() ? "  (in millrace.toml)" : ""))
            .collect(Collectors.joining("\n")));
    state.problems().forEach(session::printNotice);
  }

  private static void test(TestSignIn request, Session session) {
    SignInReport report = session.call(SignInAdminOperations.TEST, request);
    session.printResult(
        report,
        report.findings().stream()
            .map(it -> statusLabel(it) + Printable.of(it.text()))
            .collect(Collectors.joining("\n")));
    if (!report.ok()) {
      session.status(ExitStatus.FAILED);
    }
  }

  private static String statusLabel(SignInFinding finding) {
    return finding.warning().orElse(false) ? "WARN   " : finding.ok() ? "ok     " : "WRONG  ";
  }

  /// Lists the accounts that are linked to an external identity.
  private static void list(List<User> users, Session session) {
    session.list(
        users.stream().filter(user -> user.external().isPresent()).toList(),
        new Table("NAME", "STATE", "ISSUER", "SUBJECT"),
        user ->
            List.of(
                user.name(),
                UsersCommand.stateLabel(user),
                user.external().orElseThrow().issuer(),
                Printable.of(user.external().orElseThrow().subject())));
  }

  /// Parses the `KEY=VALUE` arguments after the action. `@FILE` as a value stands for the file's
  /// contents, and the values of a repeated key are joined with newlines.
  private static Map<String, String> values(Arguments arguments, Session session) {
    Map<String, String> values = new LinkedHashMap<>();
    for (String word : arguments.words().subList(1, arguments.words().size())) {
      String[] pair = word.split("=", 2);
      if (pair.length < 2) {
        throw new UsageException("an argument has no '=': use KEY=VALUE");
      }
      values.merge(
          pair[0],
          pair[1].startsWith("@") ? readValueFile(pair[0], pair[1].substring(1), session) : pair[1],
          (first, next) -> first + "\n" + next);
    }
    return values;
  }

  private static String readValueFile(String key, String file, Session session) {
    try (InputStream in =
        file.equals("-") ? session.terminal().in() : Files.newInputStream(session.path(file))) {
      // Remove a trailing line break.
      return TextFile.decode(key + ": the file after @", in.readNBytes(MAX_FILE_BYTES))
          .replaceAll("\\R\\z", "");
    } catch (IOException e) {
      // The file name is left out of the message, because it may really be a password that begins
      // with @.
      throw new MillraceException(
          ErrorCode.NO_SUCH_FILE, key + ": the file after @ can't be read: check its name", e);
    }
  }
}
