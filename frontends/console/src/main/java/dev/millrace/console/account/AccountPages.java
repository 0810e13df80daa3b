package dev.millrace.console.account;

import dev.millrace.client.operation.AccessKeyOperations;
import dev.millrace.client.operation.AccountOperations;
import dev.millrace.client.operation.AccountOperations.Credential;
import dev.millrace.client.operation.SignInOperations;
import dev.millrace.client.operation.SignInOperations.SetProfile;
import dev.millrace.console.frame.ConsoleRequest;
import dev.millrace.console.frame.Form;
import dev.millrace.console.frame.Routes;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.TimeUnit;

/// The page "My account": a person's password, tokens, access keys and sessions. The API requests
/// here pass `Optional.empty()` as the user, which means the caller's own account.
public final class AccountPages {
  /// The content of the page.
  ///
  /// @param s3 the user's S3 access keys
  public record View(
      List<Credential> sessions,
      List<Credential> tokens,
      AccessKeyOperations.AccessKeys s3,
      AccountOperations.User user) {}

  private AccountPages() {}

  public static void addTo(Routes routes) {
    routes.get("/account", AccountPages::show);
    routes.post("/account/password", AccountPages::changePassword);
    routes.post("/account/name", AccountPages::setName);
    routes.get("/account/new-token", request -> request.dialog("account/new-token", ""));
    routes.post("/account/tokens", AccountPages::createToken);
    routes.post("/account/credentials/{id}/revoke", AccountPages::revoke);
    AccessKeyPages.addTo(routes);
  }

  private static void show(ConsoleRequest request) {
    var currentUser = new AccountOperations.OfUser(Optional.empty());
    List<Credential> all =
        request.call(AccountOperations.LIST_CREDENTIALS, currentUser).credentials();
    request.page(
        "account/account",
        new View(
            all.stream().filter(Credential::session).toList(),
            all.stream().filter(credential -> !credential.session()).toList(),
            request.call(AccessKeyOperations.LIST, currentUser),
            request.call(SignInOperations.GET_PROFILE, currentUser)));
  }

  private static void changePassword(ConsoleRequest request) {
    Form form = request.form();
    request.call(
        AccountOperations.CHANGE_PASSWORD,
        new AccountOperations.ChangePassword(form.text("password"), SignInPages.newPassword(form)));
    request.done("Changed your password. Your other sessions were signed out.", "/account");
  }

  private static void setName(ConsoleRequest request) {
    request.call(
        SignInOperations.SET_PROFILE,
        new SetProfile(
            Optional.empty(), Optional.of(request.form().text("full-name")), Optional.empty()));
    request.done("Saved your name.", "/account");
  }

  private static void createToken(ConsoleRequest request) {
    Form form = request.form();
    var apiRequest =
        new AccountOperations.CreateToken(
            Optional.empty(),
            form.required("label"),
            form.number("days").map(TimeUnit.DAYS::toMillis),
            AccessKeyPages.limit(form));
    request.dialog("account/token", request.call(AccountOperations.CREATE_TOKEN, apiRequest));
  }

  private static void revoke(ConsoleRequest request) {
    request.call(
        AccountOperations.REVOKE_CREDENTIAL,
        new AccountOperations.RevokeCredential(Optional.empty(), request.path("id")));
    request.done("Revoked. It can no longer access your account.", "/account");
  }
}
