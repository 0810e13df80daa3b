package dev.millrace.client.operation;

import static dev.millrace.client.access.Permission.ADMINISTRATOR;

import dev.millrace.client.operation.AccountOperations.Named;
import dev.millrace.client.operation.AccountOperations.User;
import dev.millrace.client.operation.AccountOperations.Users;
import dev.millrace.client.operation.Operation.None;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/// Operations on the sign-in settings, and on the links between accounts and external identities in
/// an LDAP directory or at an OpenID provider.
///
/// Each [Operation] below gives its name, its HTTP route, who may call it, its request and response
/// types, and a summary. `withPassword()` marks an operation whose request may contain a secret.
public final class SignInAdminOperations {
  /// One setting.
  ///
  /// @param value the current value, or an empty string if the setting is a secret
  /// @param changed whether it differs from its default
  /// @param fromFile whether a node sets it from its `millrace.toml` at each start
  /// @param choices the allowed values, if there is a fixed list of them, and otherwise empty
  public record SignInSetting(
      String key,
      String value,
      boolean changed,
      boolean fromFile,
      boolean secret,
      boolean multiline,
      List<String> choices,
      String label,
      String meaning) {}

  /// All sign-in settings, and the outcome of the last check for users who have left the
  /// organisation (see [#CHECK]).
  ///
  /// @param checkedMillis the time of that check, if there has been one
  /// @param problems the problems that it found
  public record SignInState(
      List<SignInSetting> settings, Optional<Long> checkedMillis, List<String> problems) {}

  /// A change to the settings, as new values by setting key. An empty value restores the default.
  public record ChangeSignIn(Map<String, String> values) {}

  /// A request to test the settings, with `values` in place of the stored ones.
  ///
  /// @param user a person to look up in the LDAP directory
  /// @param redirectUri the redirect URI to test with the OpenID provider. If it is absent, the URI
  ///   of the last sign-in is used
  public record TestSignIn(
      Map<String, String> values, Optional<String> user, Optional<String> redirectUri) {}

  /// One line of a test report.
  ///
  /// @param warning true for a risk that doesn't prevent people from signing in. In that case, `ok`
  ///   is also true
  public record SignInFinding(boolean ok, String text, Optional<Boolean> warning) {}

  public record SignInReport(boolean ok, List<SignInFinding> findings) {}

  /// Links the account `name` to an external identity, given by either `ldapName` or `subject`.
  ///
  /// @param ldapName the person's name in the directory
  /// @param subject the OpenID provider's `sub` claim
  public record LinkAccount(String name, Optional<String> ldapName, Optional<String> subject) {}

  /// A request to relink the accounts of the OpenID provider `oldIssuer` to the current provider.
  public record MoveIssuer(String oldIssuer) {}

  public static final Operation<None, SignInState> SHOW =
      Operation.of(
          "show-sign-in",
          "GET /sign-in/settings",
          ADMINISTRATOR,
          None.class,
          SignInState.class,
          "Shows the sign-in settings");
  public static final Operation<ChangeSignIn, SignInState> CHANGE =
      Operation.of(
              "change-sign-in",
              "PATCH /sign-in/settings",
              ADMINISTRATOR,
              ChangeSignIn.class,
              SignInState.class,
              "Changes the sign-in settings without testing them")
          .withPassword();
  public static final Operation<TestSignIn, SignInReport> TEST =
      Operation.of(
              "test-sign-in",
              "POST /sign-in/test",
              ADMINISTRATOR,
              TestSignIn.class,
              SignInReport.class,
              "Tests the LDAP directory and the OpenID provider without changing anything")
          .withPassword();
  public static final Operation<None, SignInState> CHECK =
      Operation.of(
          "check-sign-in",
          "POST /sign-in/check",
          ADMINISTRATOR,
          None.class,
          SignInState.class,
          "Checks immediately for users who have left the organisation");
  public static final Operation<LinkAccount, User> LINK =
      Operation.of(
          "link-user",
          "PUT /users/{name}/external",
          ADMINISTRATOR,
          LinkAccount.class,
          User.class,
          "Links an account to an LDAP or OpenID identity and removes its local password");

  /// A *suspended* account is a linked account that is blocked, for example because its owner has
  /// left the organisation.
  public static final Operation<Named, User> UNLINK =
      Operation.of(
          "unlink-user",
          "DELETE /users/{name}/external",
          ADMINISTRATOR,
          Named.class,
          User.class,
          "Converts an account to a local account. A suspended account becomes disabled");

  public static final Operation<MoveIssuer, Users> MOVE_ISSUER =
      Operation.of(
          "move-issuer",
          "POST /sign-in/move-issuer",
          ADMINISTRATOR,
          MoveIssuer.class,
          Users.class,
          "Relinks accounts from a previous issuer to the same subjects at the current issuer");

  private SignInAdminOperations() {}
}
