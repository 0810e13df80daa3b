package dev.millrace.client.operation;

import static dev.millrace.client.access.Permission.ADMINISTRATOR;
import static dev.millrace.client.access.Permission.ANYONE;
import static dev.millrace.client.access.Permission.SIGNED_IN;

import dev.millrace.client.access.Grant;
import dev.millrace.client.access.KeyLimit;
import dev.millrace.client.access.Right;
import dev.millrace.client.access.Role;
import dev.millrace.client.operation.Operation.None;
import dev.millrace.model.BucketName;
import java.util.List;
import java.util.Optional;
import java.util.Set;

/// Operations for signing in and for managing accounts, groups and permissions. Calls fail with
/// NO_SUCH_RECORD for an unknown account, group or credential, and with RECORD_EXISTS for a name
/// that is taken. Operations that take a password can fail with TOO_MANY_REQUESTS.
///
/// The records are the request and response types. Each operation lists its name, its HTTP route,
/// who may call it, those two types, and a description. `withPassword()` marks a call as
/// confidential, because it carries a secret.
public final class AccountOperations {
  /// An account.
  ///
  /// @param mayRunCommands whether it may run shell commands in jobs. Administrators always may
  /// @param grants the account's own permissions on buckets and folders, without its groups'
  /// @param secondFactor whether it has set up two-factor authentication
  /// @param external the account's identity in LDAP or at an OpenID provider, or absent for a local
  ///   account
  /// @param policies the names of the S3 access policies that are attached directly to it
  public record User(
      String id,
      String name,
      Role role,
      boolean enabled,
      boolean mayRunCommands,
      boolean hasPassword,
      List<Grant> grants,
      List<String> groups,
      long createdMillis,
      Optional<Long> signedInMillis,
      Optional<String> fullName,
      Optional<String> email,
      boolean secondFactor,
      Optional<ExternalIdentity> external,
      List<String> policies) {

    /// Whether the account's sessions, tokens, keys and links currently work.
    public boolean active() {
      return enabled && external.filter(ExternalIdentity::suspended).isEmpty();
    }
  }

  /// The identity of an account's owner in an LDAP directory or at an OpenID provider.
  ///
  /// @param issuer the provider's URL, or `ldap`
  /// @param subject the issuer's stable id for the person
  /// @param suspended whether the person has left, or has not signed in at the provider for too
  ///   long
  public record ExternalIdentity(String issuer, String subject, boolean suspended) {}

  public record Users(List<User> users) {}

  /// A group, with the names of its member accounts and of its S3 access policies.
  public record Group(
      String name, List<String> members, List<Grant> grants, List<String> policies) {}

  public record Groups(List<Group> groups) {}

  /// Identifies an account or a group by its name.
  public record Named(String name) {}

  /// A session or a personal token, without its secret.
  ///
  /// @param session true for a session, and false for a personal token
  /// @param label the name that a token's creator gave it, or the program that started a session
  /// @param address the network address of the client that signed in or created the token
  /// @param current whether the current request was made with this credential
  /// @param limit restricts a token to some of its account's permissions; absent if it has them all
  public record Credential(
      String id,
      String user,
      boolean session,
      String label,
      String address,
      long createdMillis,
      Optional<Long> expiresMillis,
      boolean current,
      Optional<KeyLimit> limit) {}

  public record Credentials(List<Credential> credentials) {}

  /// A new session or token.
  ///
  /// @param token the secret, as 64 hexadecimal digits. It can't be retrieved again
  public record Issued(String token, Credential credential) {}

  /// Whether the first administrator still needs to be created.
  public record Setup(boolean needed) {}

  /// The secret in the one-time setup link, or absent if an administrator already exists.
  public record SetupCode(Optional<String> code) {}

  /// A request to create the first administrator, using the code from the one-time setup link.
  /// `label` names the program that is signing in.
  public record FirstRun(String code, String name, String password, Optional<String> label) {}

  /// A request to sign in.
  ///
  /// @param name the account name or email address, ignoring case
  /// @param label the program that is signing in
  /// @param code the second-factor code, or a recovery code
  public record SignIn(
      String name, String password, Optional<String> label, Optional<String> code) {
    public SignIn(String name, String password, Optional<String> label) {
      this(name, password, label, Optional.empty());
    }
  }

  /// The caller's own account.
  ///
  /// @param grants the grants of the account and of its groups
  public record Me(String name, Role role, boolean mayRunCommands, List<Grant> grants) {}

  public record ChangePassword(String password, String newPassword) {}

  /// Selects an account, or the caller's own if `user` is absent. Only administrators may select
  /// another account.
  public record OfUser(Optional<String> user) {}

  /// A request for a token. `user` is as in [OfUser], and `label` and `limit` are as in
  /// [Credential]. `lifeMillis` is how long the token stays valid.
  public record CreateToken(
      Optional<String> user, String label, Optional<Long> lifeMillis, Optional<KeyLimit> limit) {
    public CreateToken(Optional<String> user, String label, Optional<Long> lifeMillis) {
      this(user, label, lifeMillis, Optional.empty());
    }
  }

  /// Identifies the session or token to revoke. `user` is as in [OfUser].
  public record RevokeCredential(Optional<String> user, String id) {}

  /// A new account. Without a password it can only use tokens.
  public record AddUser(
      String name,
      Role role,
      Optional<String> password,
      boolean mayRunCommands,
      Optional<String> fullName,
      Optional<String> email) {
    public AddUser(String name, Role role, Optional<String> password, boolean mayRunCommands) {
      this(name, role, password, mayRunCommands, Optional.empty(), Optional.empty());
    }
  }

  /// A change to an account. Absent fields stay as they are.
  public record ChangeUser(
      String name,
      Optional<Role> role,
      Optional<Boolean> enabled,
      Optional<Boolean> mayRunCommands) {}

  public record SetPassword(String name, String password) {}

  /// Permissions on a bucket or folder for the account or group `name`.
  ///
  /// @param prefix a folder, or empty for the whole bucket. A trailing `/` is added if it is
  ///   missing
  public record Rights(String name, BucketName bucket, String prefix, Set<Right> rights) {}

  /// The membership of the account `user` in the group `name`.
  public record Membership(String name, String user) {}

  public static final Operation<None, Setup> SETUP =
      Operation.of(
          "setup",
          "GET /setup",
          ANYONE,
          None.class,
          Setup.class,
          "Reports whether the first administrator still needs to be created");
  public static final Operation<None, SetupCode> SETUP_CODE =
      Operation.of(
          "setup-code",
          "POST /setup/code",
          ADMINISTRATOR,
          None.class,
          SetupCode.class,
          "Returns the one-time code for creating the first administrator");
  public static final Operation<FirstRun, Issued> FIRST_RUN =
      Operation.of(
              "first-run",
              "POST /setup",
              ANYONE,
              FirstRun.class,
              Issued.class,
              "Creates the first administrator and signs in")
          .withPassword();
  public static final Operation<SignIn, Issued> SIGN_IN =
      Operation.of(
              "sign-in",
              "POST /sign-in",
              ANYONE,
              SignIn.class,
              Issued.class,
              "Signs in and starts a session")
          .withPassword();
  public static final Operation<None, None> SIGN_OUT =
      Operation.of(
          "sign-out",
          "POST /sign-out",
          SIGNED_IN,
          None.class,
          None.class,
          "Signs out of the current session");
  public static final Operation<None, Me> ME =
      Operation.of(
          "me",
          "GET /me",
          SIGNED_IN,
          None.class,
          Me.class,
          "Shows the caller's account and permissions");
  public static final Operation<ChangePassword, None> CHANGE_PASSWORD =
      Operation.of(
              "change-password",
              "POST /me/password",
              SIGNED_IN,
              ChangePassword.class,
              None.class,
              "Changes the caller's password and signs out their other sessions")
          .withPassword();
  public static final Operation<OfUser, Credentials> LIST_CREDENTIALS =
      Operation.of(
          "list-credentials",
          "GET /credentials",
          SIGNED_IN,
          OfUser.class,
          Credentials.class,
          "Lists sessions and tokens");
  public static final Operation<CreateToken, Issued> CREATE_TOKEN =
      Operation.of(
          "create-token",
          "POST /credentials",
          SIGNED_IN,
          CreateToken.class,
          Issued.class,
          "Creates a personal token");
  public static final Operation<RevokeCredential, None> REVOKE_CREDENTIAL =
      Operation.of(
          "revoke-credential",
          "DELETE /credentials/{id}",
          SIGNED_IN,
          RevokeCredential.class,
          None.class,
          "Revokes a session or token");

  public static final Operation<None, Users> LIST_USERS =
      Operation.of(
          "list-users", "GET /users", ADMINISTRATOR, None.class, Users.class, "Lists the accounts");
  public static final Operation<AddUser, User> ADD_USER =
      Operation.of(
              "add-user",
              "POST /users",
              ADMINISTRATOR,
              AddUser.class,
              User.class,
              "Creates an account and its bucket. If the bucket already exists, the account is not given access to it")
          .withPassword();
  public static final Operation<ChangeUser, User> CHANGE_USER =
      Operation.of(
          "change-user",
          "PATCH /users/{name}",
          ADMINISTRATOR,
          ChangeUser.class,
          User.class,
          "Updates an account. Disabling it revokes its sessions and suspends its tokens and links");
  public static final Operation<SetPassword, User> SET_PASSWORD =
      Operation.of(
              "set-password",
              "PUT /users/{name}/password",
              ADMINISTRATOR,
              SetPassword.class,
              User.class,
              "Sets an account's password and revokes its sessions")
          .withPassword();
  public static final Operation<Named, None> REMOVE_USER =
      Operation.of(
          "remove-user",
          "DELETE /users/{name}",
          ADMINISTRATOR,
          Named.class,
          None.class,
          "Deletes an account but keeps its files");
  public static final Operation<Rights, User> GRANT =
      Operation.of(
          "grant",
          "POST /users/{name}/grant",
          ADMINISTRATOR,
          Rights.class,
          User.class,
          "Grants permissions to an account");
  public static final Operation<Rights, User> REVOKE =
      Operation.of(
          "revoke",
          "POST /users/{name}/revoke",
          ADMINISTRATOR,
          Rights.class,
          User.class,
          "Revokes an account's permissions on a bucket or folder, including its subfolders");

  public static final Operation<None, Groups> LIST_GROUPS =
      Operation.of(
          "list-groups",
          "GET /groups",
          ADMINISTRATOR,
          None.class,
          Groups.class,
          "Lists the groups");
  public static final Operation<Named, Group> ADD_GROUP =
      Operation.of(
          "add-group", "POST /groups", ADMINISTRATOR, Named.class, Group.class, "Creates a group");
  public static final Operation<Named, None> REMOVE_GROUP =
      Operation.of(
          "remove-group",
          "DELETE /groups/{name}",
          ADMINISTRATOR,
          Named.class,
          None.class,
          "Removes a group");
  public static final Operation<Membership, Group> ADD_MEMBER =
      Operation.of(
          "add-member",
          "PUT /groups/{name}/members/{user}",
          ADMINISTRATOR,
          Membership.class,
          Group.class,
          "Adds an account to a group");
  public static final Operation<Membership, Group> REMOVE_MEMBER =
      Operation.of(
          "remove-member",
          "DELETE /groups/{name}/members/{user}",
          ADMINISTRATOR,
          Membership.class,
          Group.class,
          "Removes an account from a group");
  public static final Operation<Rights, Group> GRANT_GROUP =
      Operation.of(
          "grant-group",
          "POST /groups/{name}/grant",
          ADMINISTRATOR,
          Rights.class,
          Group.class,
          "Grants permissions to a group");
  public static final Operation<Rights, Group> REVOKE_GROUP =
      Operation.of(
          "revoke-group",
          "POST /groups/{name}/revoke",
          ADMINISTRATOR,
          Rights.class,
          Group.class,
          "Revokes permissions from a group");

  private AccountOperations() {}
}
