package dev.millrace.console.account;

import dev.millrace.base.MillraceException;
import dev.millrace.client.operation.AccountOperations;
import dev.millrace.client.operation.SignInOperations;
import dev.millrace.client.operation.SignInOperations.AcceptInvitation;
import dev.millrace.client.operation.SignInOperations.InvitationCode;
import dev.millrace.client.operation.SignInOperations.InvitedPerson;
import dev.millrace.console.frame.ConsoleRequest;
import dev.millrace.console.frame.Form;
import dev.millrace.console.frame.Routes;
import dev.millrace.console.frame.Url;

/// The page on which an invited user chooses a password. Viewing the page doesn't use up the
/// invitation link.
public final class InvitationPages {
  public record View(String code, InvitedPerson person) {}

  private InvitationPages() {}

  static void addTo(Routes routes) {
    routes.addPublic("GET", "/invitation", InvitationPages::show);
    routes.addPublic("POST", "/invitation", InvitationPages::accept);
  }

  private static void show(ConsoleRequest request) {
    if (!request.exchange().confidential()) {
      SignInPages.showHttpsRequired(request);
      return;
    }
    String code = request.query().text("code");
    try {
      request.page(
          "account/invitation",
          new View(code, request.call(SignInOperations.READ_INVITATION, new InvitationCode(code))));
    } catch (MillraceException e) {
      SignInPages.showProblem(request, e);
    }
  }

  private static void accept(ConsoleRequest request) {
    Form form = SignInPages.confidentialForm(request);
    String password = SignInPages.newPassword(form);
    String name =
        request
            .call(
                SignInOperations.ACCEPT_INVITATION,
                new AcceptInvitation(form.text("code"), password))
            .name();
    try {
      request.beginSession(
          request
              .call(
                  AccountOperations.SIGN_IN,
                  new AccountOperations.SignIn(name, password, SignInPages.browserName(request)))
              .token());
      request.reload("/");
    } catch (MillraceException _) {
      // The password has been set. The sign-in form will ask for the second factor, or show the
      // error.
      request.reload(Url.of("/sign-in", "name", name));
    }
  }
}
