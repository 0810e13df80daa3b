package dev.millrace.console.account;

import dev.millrace.base.MillraceException;
import dev.millrace.client.operation.AccountOperations;
import dev.millrace.client.operation.SignInOperations;
import dev.millrace.client.operation.SignInOperations.BeginSecondFactor;
import dev.millrace.client.operation.SignInOperations.RemoveSecondFactor;
import dev.millrace.client.operation.SignInOperations.SecondFactorConfirmed;
import dev.millrace.client.operation.SignInOperations.SecondFactorSecret;
import dev.millrace.console.frame.ConsoleRequest;
import dev.millrace.console.frame.Routes;
import dev.millrace.console.frame.Url;
import io.nayuki.qrcodegen.QrCode;
import java.util.List;

/// The two-factor step of the sign-in forms. It is inserted into the form's `data-step` element and
/// submitted together with the name and password, so the gateway keeps no state between steps.
///
/// A user who has a second factor is asked for a code (`SECOND_FACTOR_NEEDED`). A user who must
/// have one but hasn't set it up (`SECOND_FACTOR_MISSING`) is asked to enrol first.
public final class SecondFactorForms {
  /// A second-factor secret and its QR code.
  ///
  /// @param path the QR code as an SVG path, which is `size` units wide and high
  public record Enrolment(String secret, int size, String path) {
    private static final int MARGIN = 4;

    static Enrolment of(SecondFactorSecret secret) {
      QrCode code = QrCode.encodeText(secret.uri(), QrCode.Ecc.MEDIUM);
      var path = new StringBuilder();
      for (int y = 0; y < code.size; y++) {
        for (int x = 0; x < code.size; x++) {
          if (code.getModule(x, y)) {
            path.append('M').append(x + MARGIN).append(' ').append(y + MARGIN).append("h1v1h-1z");
          }
        }
      }
      return new Enrolment(
          secret.secret().replaceAll("(.{4})(?!$)", "$1 "),
          code.size + 2 * MARGIN,
          path.toString());
    }
  }

  /// The recovery codes, and the page to show after them.
  public record Recovery(List<String> codes, String next) {}

  private SecondFactorForms() {}

  static void addTo(Routes routes) {
    String path = "/account/second-factor";
    routes.get(path, request -> request.dialog("account/second-factor", ""));
    routes.post(path, request -> enrol(request, SignInPages.readSignInForm(request)));
    routes.get(path + "/remove", request -> request.dialog("account/remove-second-factor", ""));
    routes.post(
        path + "/remove",
        request -> {
          request.call(
              SignInOperations.REMOVE_SECOND_FACTOR,
              new RemoveSecondFactor(request.form().text("password"), request.form().text("code")));
          request.done("Turned off two-factor authentication.", "/account");
        });
  }

  /// Signs the user in and calls `onSignedIn` to respond, or responds with the two-factor step that
  /// is still required.
  static void signIn(ConsoleRequest request, Runnable onSignedIn) {
    AccountOperations.SignIn apiRequest = SignInPages.readSignInForm(request);
    try {
      request.beginSession(request.call(AccountOperations.SIGN_IN, apiRequest).token());
    } catch (MillraceException e) {
      switch (e.code()) {
        case SECOND_FACTOR_NEEDED -> show(request, "find [data-step]", "account/code", "");
        case SECOND_FACTOR_MISSING -> enrol(request, apiRequest);
        default -> throw e;
      }
      return;
    }
    onSignedIn.run();
  }

  /// Handles both steps of setting up a second factor. The first submission shows a new secret as a
  /// QR code. The second has the field `enrolling`, and confirms the secret with a code. It signs
  /// the user in, and shows the recovery codes.
  private static void enrol(ConsoleRequest request, AccountOperations.SignIn apiRequest) {
    if (request.form().checked("enrolling")) {
      SecondFactorConfirmed confirmed =
          request.call(SignInOperations.CONFIRM_SECOND_FACTOR, apiRequest);
      request.beginSession(confirmed.session().token());
      show(
          request,
          "closest form",
          "account/recovery-codes",
          new Recovery(confirmed.recoveryCodes(), Url.local(request.form().text("next"))));
    } else {
      SecondFactorSecret secret =
          request.call(
              SignInOperations.BEGIN_SECOND_FACTOR,
              new BeginSecondFactor(apiRequest.name(), apiRequest.password()));
      show(request, "find [data-step]", "account/enrolment", Enrolment.of(secret));
    }
  }

  private static void show(
      ConsoleRequest request, String targetSelector, String template, Object view) {
    request.header("HX-Retarget", targetSelector);
    request.header("HX-Reswap", "innerHTML");
    request.fragment(template, view);
  }
}
