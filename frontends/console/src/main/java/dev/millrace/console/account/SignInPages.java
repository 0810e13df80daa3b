package dev.millrace.console.account;

import static dev.millrace.base.MillraceException.invalid;

import dev.millrace.base.ErrorCode;
import dev.millrace.base.Failures;
import dev.millrace.base.MillraceException;
import dev.millrace.client.operation.AccountOperations;
import dev.millrace.client.operation.SignInOperations;
import dev.millrace.client.operation.SignInOperations.SignInMethods;
import dev.millrace.console.frame.ConsoleRequest;
import dev.millrace.console.frame.Form;
import dev.millrace.console.frame.Problem;
import dev.millrace.console.frame.Routes;
import dev.millrace.console.frame.Url;
import java.util.Locale;
import java.util.Optional;
import java.util.stream.Stream;

/// The pages that create the first administrator, and sign users in and out. Passwords are accepted
/// only on a *confidential* connection: HTTPS, or a local connection without a proxy.
public final class SignInPages {
  /// The sign-in form.
  ///
  /// @param next the page to show afterwards
  /// @param firstRun whether no administrator exists yet
  /// @param problem why the user was sent back to this page; usually empty
  public record View(String next, boolean firstRun, SignInMethods methods, String problem) {}

  private SignInPages() {}

  public static void addTo(Routes routes) {
    routes.addPublic("GET", "/first-run", SignInPages::showFirstRun);
    routes.addPublic("POST", "/first-run", SignInPages::firstRun);
    routes.addPublic("GET", "/sign-in", SignInPages::showSignIn);
    routes.addPublic(
        "POST",
        "/sign-in",
        request ->
            SecondFactorForms.signIn(
                request, () -> request.reload(Url.local(request.form().text("next")))));
    // The "Session expired" dialog posts here. The empty URL keeps the browser on its current page,
    // so that the user doesn't lose what they have entered.
    routes.addPublic(
        "POST",
        "/sign-in/again",
        request ->
            SecondFactorForms.signIn(
                request,
                () ->
                    request.done(
                        "Signed in. If you were submitting a form, submit it again.", "")));
    routes.addPublic("POST", "/sign-out", SignInPages::signOut);
    OpenIdPages.addTo(routes);
    InvitationPages.addTo(routes);
    ApprovalPages.addTo(routes);
    SecondFactorForms.addTo(routes);
  }

  /// Shows the form that creates the first administrator. The `code` parameter is the secret from
  /// the one-time setup link, and is submitted again with the form.
  private static void showFirstRun(ConsoleRequest request) {
    if (!request.exchange().confidential()) {
      showHttpsRequired(request);
    } else if (needsAdministrator(request)) {
      request.page("account/first-run", request.query().text("code"));
    } else {
      request.redirect("/sign-in");
    }
  }

  private static void firstRun(ConsoleRequest request) {
    Form form = confidentialForm(request);
    var apiRequest =
        new AccountOperations.FirstRun(
            form.text("code"),
            form.required("name").strip().toLowerCase(Locale.ROOT),
            newPassword(form),
            browserName(request));
    request.beginSession(request.call(AccountOperations.FIRST_RUN, apiRequest).token());
    request.reload("/");
  }

  private static void showSignIn(ConsoleRequest request) {
    if (request.exchange().confidential()) {
      request.page("account/sign-in", view(request, whySignedOut(request)));
    } else {
      showHttpsRequired(request);
    }
  }

  /// Returns why the browser's session was rejected. Returns an empty string if the session is
  /// valid. It also does so if the error has no specific explanation (`problem()`), as when the
  /// session has simply ended.
  private static String whySignedOut(ConsoleRequest request) {
    try {
      request.authenticate();
      return "";
    } catch (MillraceException e) {
      return e.problem().isPresent() ? Problem.of(e).text() : "";
    }
  }

  /// Responds with the sign-in form and an explanation of the failure.
  static void showProblem(ConsoleRequest request, MillraceException failure) {
    Problem problem = Problem.of(failure);
    request.page(problem.status(), "account/sign-in", view(request, problem.text()));
  }

  private static View view(ConsoleRequest request, String problem) {
    return new View(
        Url.local(request.query().text("next")),
        needsAdministrator(request),
        request.call(SignInOperations.METHODS),
        problem);
  }

  /// Shows a page that asks the user to switch to HTTPS, and gives it the `https://` form of the
  /// requested URL. `external` adds the path prefix that a reverse proxy needs, if any.
  static void showHttpsRequired(ConsoleRequest request) {
    String host = request.exchange().header("Host").orElse("");
    String query = request.exchange().rawQuery();
    request.page(
        "account/https",
        "https://"
            + host
            + request.exchange().external(request.exchange().path())
            + (query.isEmpty() ? "" : "?" + query));
  }

  /// Reads a submitted sign-in form. Its optional `code` is a two-factor or recovery code.
  static AccountOperations.SignIn readSignInForm(ConsoleRequest request) {
    Form form = confidentialForm(request);
    return new AccountOperations.SignIn(
        form.required("name"), form.text("password"), browserName(request), form.optional("code"));
  }

  /// Signs the user out. This also succeeds if the session has already ended.
  private static void signOut(ConsoleRequest request) {
    Failures.tolerating(
        ErrorCode.UNAUTHENTICATED,
        () -> {
          request.authenticate();
          request.call(AccountOperations.SIGN_OUT);
        });
    request.endSession();
    request.reload("/sign-in");
  }

  /// Returns the `new-password` field, after checking that it matches the `repeated` field.
  public static String newPassword(Form form) {
    if (!form.text("new-password").equals(form.text("repeated"))) {
      throw invalid("The passwords don’t match. Enter them again");
    }
    return form.text("new-password");
  }

  /// Returns the submitted form. Fails if the connection isn't safe for passwords.
  static Form confidentialForm(ConsoleRequest request) {
    if (!request.exchange().confidential()) {
      throw new MillraceException(
          ErrorCode.ACCESS_DENIED, "password: this connection is not encrypted: use HTTPS");
    }
    return request.form();
  }

  private static boolean needsAdministrator(ConsoleRequest request) {
    return request.call(AccountOperations.SETUP).needed();
  }

  /// Returns a short name for a browser, such as `Firefox on Windows`. A user agent string also
  /// mentions the browsers that it derives from, so the order of the checks matters.
  static Optional<String> browserName(ConsoleRequest request) {
    String agent = request.exchange().header("User-Agent").orElse("").replace("Edg/", "Edge/");
    String browser =
        firstContained(agent, "Edge", "Firefox", "Chrome", "Safari").orElse("A browser");
    Optional<String> system =
        firstContained(agent, "Android", "iPhone", "iPad", "Windows", "Mac", "Linux");
    return Optional.of(browser + system.map(name -> " on " + name).orElse(""));
  }

  private static Optional<String> firstContained(String text, String... words) {
    return Stream.of(words).filter(text::contains).findFirst();
  }
}
