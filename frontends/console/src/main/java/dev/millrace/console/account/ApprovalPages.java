package dev.millrace.console.account;

import dev.millrace.client.operation.SignInOperations;
import dev.millrace.client.operation.SignInOperations.ApprovalCode;
import dev.millrace.client.operation.SignInOperations.DecideApproval;
import dev.millrace.console.frame.Routes;

/// The page on which a person lets a program, such as `millrace login`, use their account.
final class ApprovalPages {
  private ApprovalPages() {}

  static void addTo(Routes routes) {
    routes.get(
        "/approve",
        request ->
            request.page(
                "account/approve",
                request.call(
                    SignInOperations.READ_APPROVAL,
                    new ApprovalCode(request.query().text("code")))));
    routes.post(
        "/approve",
        request -> {
          boolean approve = request.form().checked("approve");
          request.call(
              SignInOperations.DECIDE_APPROVAL,
              new DecideApproval(request.form().text("code"), approve));
          request.done(
              approve ? "Approved. Go back to the program." : "Denied the request.", "/account");
        });
  }
}
