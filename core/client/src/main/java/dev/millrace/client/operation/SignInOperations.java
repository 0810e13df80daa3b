package dev.millrace.client.operation;

import static dev.millrace.client.access.Permission.ADMINISTRATOR;
import static dev.millrace.client.access.Permission.ANYONE;
import static dev.millrace.client.access.Permission.SIGNED_IN;

import dev.millrace.client.operation.AccountOperations.Issued;
import dev.millrace.client.operation.AccountOperations.Named;
import dev.millrace.client.operation.AccountOperations.OfUser;
import dev.millrace.client.operation.AccountOperations.User;
import dev.millrace.client.operation.Operation.None;
import java.util.List;
import java.util.Optional;

/// Declares the API operations for profiles, invitations, two-factor authentication, and signing in
/// by OpenID Connect.
///
/// `withPassword()` marks an operation that carries a password or another secret, and is therefore
/// refused over an insecure connection. `Issued` is a newly created session, with its token.
///
/// Three ways of signing in take more than one call:
///
/// - A browser calls [#BEGIN_OPEN_ID], visits the OpenID provider, and calls [#FINISH_OPEN_ID].
/// - A program calls [#BEGIN_DEVICE], and repeats [#POLL_DEVICE] until the user has confirmed a
///   code at the OpenID provider.
/// - A program calls [#BEGIN_APPROVAL], and repeats [#POLL_APPROVAL] until the user has approved it
///   in Millrace's web console, which calls [#READ_APPROVAL] and [#DECIDE_APPROVAL].
public final class SignInOperations {
  /// The sign-in methods that are available besides a local password.
  ///
  /// @param openId the provider's display name, or absent if there is no provider
  public record SignInMethods(boolean ldap, Optional<String> openId) {}

  /// A change to a profile. Absent fields keep their values, and an empty string removes a value.
  /// Only administrators can change an email address.
  ///
  /// @param user the account to change, or absent for the caller's own. Only administrators may
  ///   select another account (see [OfUser])
  public record SetProfile(
      Optional<String> user, Optional<String> fullName, Optional<String> email) {}

  /// A link by which a person chooses a password. It is not shown again.
  public record InvitationLink(String user, String url, long expiresMillis) {}

  public record InvitationCode(String code) {}

  public record InvitedPerson(String name, Optional<String> fullName) {}

  public record AcceptInvitation(String code, String password) {}

  public record BeginSecondFactor(String name, String password) {}

  /// What an authenticator app needs.
  ///
  /// @param secret in base 32
  /// @param uri for a QR code
  public record SecondFactorSecret(String secret, String uri) {}

  /// The recovery codes for a new second factor. Each can be used once in place of the
  /// authenticator app. They are not shown again.
  public record SecondFactorConfirmed(List<String> recoveryCodes, Issued session) {}

  /// A request to disable two-factor authentication.
  ///
  /// @param code a code from the authenticator app, or a recovery code
  public record RemoveSecondFactor(String password, String code) {}

  /// Starts an OpenID Connect sign-in that returns to `redirectUri`.
  ///
  /// @param offline whether to ask the provider for a refresh token. If the provider refuses to
  ///   give one, or the sign-in fails with UNSUPPORTED, start again without `offline`
  public record BeginOpenId(String redirectUri, Optional<Boolean> offline) {}

  /// The provider URL to which the browser is redirected.
  ///
  /// @param seed a secret that the browser keeps, and passes in [FinishOpenId] when it returns. The
  ///   server derives the sign-in's `state`, nonce and PKCE verifier from it instead of storing
  ///   them
  public record OpenIdRedirect(String url, String seed) {}

  /// Completes an OpenID Connect sign-in when the browser returns from the provider.
  ///
  /// @param code the authorization code, which the provider sends back together with `state`
  /// @param seed the secret from [OpenIdRedirect]
  /// @param label a name for the new session
  public record FinishOpenId(
      String code, String state, String redirectUri, String seed, Optional<String> label) {}

  /// A sign-in by the device flow of OpenID Connect. The user opens `url`, and confirms `userCode`
  /// there. The program keeps `deviceCode` and `seed` secret, and polls with them every
  /// `intervalSeconds`. The sign-in expires after `lifeSeconds`.
  public record DeviceFlow(
      String url,
      String userCode,
      String deviceCode,
      String seed,
      long intervalSeconds,
      long lifeSeconds) {}

  public record PollDevice(String deviceCode, String seed, Optional<String> label) {}

  /// The state of a sign-in for which a program is polling.
  ///
  /// @param session absent until the user has approved the sign-in
  /// @param slowDown whether to lengthen the polling interval by five seconds from now on
  public record DeviceState(Optional<Issued> session, boolean slowDown) {}

  /// A program's request for a session that a person must approve. `label` names the program for
  /// the person, and becomes the label of its session.
  public record BeginApproval(Optional<String> label) {}

  /// A sign-in request that is waiting for approval. The user opens `path` on this server, and
  /// checks that it shows `userCode`.
  ///
  /// @param secret the secret with which the program polls for the result
  public record PendingApproval(
      String path, String userCode, String secret, long intervalSeconds, long lifeSeconds) {}

  public record PollApproval(String secret) {}

  public record ApprovalCode(String userCode) {}

  /// Describes the program that asks for a session.
  ///
  /// @param address the network address of the program's machine
  public record ApprovalRequest(String userCode, String label, String address) {}

  public record DecideApproval(String userCode, boolean approve) {}

  public static final Operation<None, SignInMethods> METHODS =
      Operation.of(
          "sign-in-methods",
          "GET /sign-in",
          ANYONE,
          None.class,
          SignInMethods.class,
          "Lists the available sign-in methods");
  public static final Operation<OfUser, User> GET_PROFILE =
      Operation.of(
          "get-profile", "GET /profile", SIGNED_IN, OfUser.class, User.class, "Shows one account");
  public static final Operation<SetProfile, User> SET_PROFILE =
      Operation.of(
          "set-profile",
          "PATCH /profile",
          SIGNED_IN,
          SetProfile.class,
          User.class,
          "Changes the full name or the e-mail address of a local account");
  public static final Operation<Named, InvitationLink> INVITE =
      Operation.of(
          "invite-user",
          "POST /users/{name}/invitation",
          ADMINISTRATOR,
          Named.class,
          InvitationLink.class,
          "Creates an invitation link for choosing a password, and revokes the previous one");
  public static final Operation<InvitationCode, InvitedPerson> READ_INVITATION =
      Operation.of(
              "read-invitation",
              "POST /invitation",
              ANYONE,
              InvitationCode.class,
              InvitedPerson.class,
              "Shows who an invitation is for, without using it up")
          .withPassword();
  public static final Operation<AcceptInvitation, InvitedPerson> ACCEPT_INVITATION =
      Operation.of(
              "accept-invitation",
              "POST /invitation/accept",
              ANYONE,
              AcceptInvitation.class,
              InvitedPerson.class,
              "Sets the password of the invited account")
          .withPassword();
  public static final Operation<BeginSecondFactor, SecondFactorSecret> BEGIN_SECOND_FACTOR =
      Operation.of(
              "begin-second-factor",
              "POST /second-factor",
              ANYONE,
              BeginSecondFactor.class,
              SecondFactorSecret.class,
              "Generates a secret for setting up two-factor authentication")
          .withPassword();
  public static final Operation<AccountOperations.SignIn, SecondFactorConfirmed>
      CONFIRM_SECOND_FACTOR =
          Operation.of(
                  "confirm-second-factor",
                  "POST /second-factor/confirm",
                  ANYONE,
                  AccountOperations.SignIn.class,
                  SecondFactorConfirmed.class,
                  "Enables two-factor authentication using the first code, and replaces all sessions with a new one")
              .withPassword();
  public static final Operation<RemoveSecondFactor, None> REMOVE_SECOND_FACTOR =
      Operation.of(
              "remove-second-factor",
              "POST /me/second-factor/remove",
              SIGNED_IN,
              RemoveSecondFactor.class,
              None.class,
              "Disables two-factor authentication for the caller")
          .withPassword();
  public static final Operation<Named, User> RESET_SECOND_FACTOR =
      Operation.of(
          "reset-second-factor",
          "DELETE /users/{name}/second-factor",
          ADMINISTRATOR,
          Named.class,
          User.class,
          "Disables two-factor authentication for an account and revokes its sessions");
  public static final Operation<BeginOpenId, OpenIdRedirect> BEGIN_OPEN_ID =
      Operation.of(
              "begin-openid",
              "POST /sign-in/openid",
              ANYONE,
              BeginOpenId.class,
              OpenIdRedirect.class,
              "Starts an OpenID Connect sign-in for a browser")
          .withPassword();
  public static final Operation<FinishOpenId, Issued> FINISH_OPEN_ID =
      Operation.of(
              "finish-openid",
              "POST /sign-in/openid/finish",
              ANYONE,
              FinishOpenId.class,
              Issued.class,
              "Exchanges the provider's authorization code for a session")
          .withPassword();
  public static final Operation<None, DeviceFlow> BEGIN_DEVICE =
      Operation.of(
              "begin-device-flow",
              "POST /sign-in/device",
              ANYONE,
              None.class,
              DeviceFlow.class,
              "Starts an OpenID Connect device sign-in for a program")
          .withPassword();
  public static final Operation<PollDevice, DeviceState> POLL_DEVICE =
      Operation.of(
              "poll-device-flow",
              "POST /sign-in/device/poll",
              ANYONE,
              PollDevice.class,
              DeviceState.class,
              "Starts a session once the user has approved the device sign-in")
          .withPassword();
  public static final Operation<BeginApproval, PendingApproval> BEGIN_APPROVAL =
      Operation.of(
              "begin-approval",
              "POST /sign-in/approval",
              ANYONE,
              BeginApproval.class,
              PendingApproval.class,
              "Starts a program's sign-in, which the user approves in the console")
          .withPassword();
  public static final Operation<PollApproval, DeviceState> POLL_APPROVAL =
      Operation.of(
              "poll-approval",
              "POST /sign-in/approval/poll",
              ANYONE,
              PollApproval.class,
              DeviceState.class,
              "Starts the program's session once the user has approved it")
          .withPassword();
  public static final Operation<ApprovalCode, ApprovalRequest> READ_APPROVAL =
      Operation.of(
          "read-approval",
          "POST /sign-in/approval/read",
          SIGNED_IN,
          ApprovalCode.class,
          ApprovalRequest.class,
          "Shows which program requested a sign-in code");
  public static final Operation<DecideApproval, None> DECIDE_APPROVAL =
      Operation.of(
          "decide-approval",
          "POST /sign-in/approval/decide",
          SIGNED_IN,
          DecideApproval.class,
          None.class,
          "Approves or denies a program's sign-in to the caller's account. Requires a session, not a token");

  private SignInOperations() {}
}
