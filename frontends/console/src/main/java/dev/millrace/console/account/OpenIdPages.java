package dev.millrace.console.account;

import static java.nio.charset.StandardCharsets.UTF_8;

import dev.millrace.base.ErrorCode;
import dev.millrace.base.MillraceException;
import dev.millrace.client.operation.SignInOperations;
import dev.millrace.client.operation.SignInOperations.BeginOpenId;
import dev.millrace.client.operation.SignInOperations.FinishOpenId;
import dev.millrace.client.operation.SignInOperations.OpenIdRedirect;
import dev.millrace.console.frame.ConsoleRequest;
import dev.millrace.console.frame.Form;
import dev.millrace.console.frame.Routes;
import dev.millrace.console.frame.Url;
import java.time.Duration;
import java.util.HexFormat;
import java.util.Optional;

/// Redirects a browser to the OpenID provider and handles the callback. Sign-in starts from a link
/// rather than a form, because the Content Security Policy doesn't let a form redirect to another
/// site.
public final class OpenIdPages {
  /// The cookie that holds the state of a sign-in while the browser is at the provider. It has
  /// three parts separated by dots: the secret seed that `BEGIN_OPEN_ID` returned, the page to show
  /// afterwards (in hex), and whether offline access (a refresh token) was requested.
  private static final String COOKIE = "millrace-openid";

  private static final Duration LIFETIME = Duration.ofMinutes(30);
  private static final int MAX_NEXT_PAGE_HEX_CHARS = 2000;

  private OpenIdPages() {}

  static void addTo(Routes routes) {
    routes.addPublic(
        "GET",
        "/sign-in/openid",
        request ->
            runOrShowSignInError(
                request, () -> begin(request, request.query().text("next"), true)));
    routes.addPublic(
        "GET",
        "/sign-in/callback",
        request -> runOrShowSignInError(request, () -> finish(request)));
    routes.addPublic(
        "GET",
        "/sign-in/openid-link",
        request -> request.fragment("account/openid-link", request.call(SignInOperations.METHODS)));
  }

  /// The address that must be registered at the provider.
  public static String redirectUri(ConsoleRequest request) {
    return request.origin() + request.exchange().external("/sign-in/callback");
  }

  private static void begin(ConsoleRequest request, String nextPage, boolean requestOfflineAccess) {
    OpenIdRedirect redirect =
        request.call(
            SignInOperations.BEGIN_OPEN_ID,
            new BeginOpenId(redirectUri(request), Optional.of(requestOfflineAccess)));
    String nextPageHex = HexFormat.of().formatHex(nextPage.getBytes(UTF_8));
    request
        .exchange()
        .setCookie(
            COOKIE,
            redirect.seed()
                + "."
                + (nextPageHex.length() > MAX_NEXT_PAGE_HEX_CHARS ? "" : nextPageHex)
                + "."
                + requestOfflineAccess,
            Optional.of(LIFETIME));
    request.redirect(redirect.url());
  }

  private static void finish(ConsoleRequest request) {
    // A missing or malformed cookie is replaced by `..`, which gives three empty parts.
    String[] cookieParts =
        request
            .exchange()
            .cookie(COOKIE)
            .filter(it -> it.matches("\\w+\\.(?:\\p{XDigit}{2})*+\\.\\w+"))
            .orElse("..")
            .split("\\.", 3);
    String next = new String(HexFormat.of().parseHex(cookieParts[1]), UTF_8);
    try {
      request.beginSession(redeem(request, cookieParts[0]));
    } catch (MillraceException e) {
      if (e.code() != ErrorCode.UNSUPPORTED || !Boolean.parseBoolean(cookieParts[2])) {
        throw e;
      }
      begin(request, next, false); // The provider refused offline access, so retry without it.
      return;
    }
    request.exchange().clearCookie(COOKIE);
    request.redirect(Url.local(next));
  }

  /// Exchanges the provider's authorization code for a new session, and returns the session's
  /// token.
  private static String redeem(ConsoleRequest request, String seed) {
    Form query = request.query();
    if (query.checked("error")) {
      // Anyone can craft a callback link with an error in it, so show only the error code.
      // `invalid_scope` becomes UNSUPPORTED, which makes `finish` retry without offline access.
      String code =
          query.optional("error").filter(it -> it.matches("[a-z_]{1,40}")).orElse("error");
      throw new MillraceException(
          code.equals("invalid_scope") ? ErrorCode.UNSUPPORTED : ErrorCode.UNAUTHENTICATED,
          "sign-in: the provider refused it (" + code + "): try again, or ask an administrator");
    }
    var apiRequest =
        new FinishOpenId(
            query.text("code"),
            query.text("state"),
            redirectUri(request),
            seed,
            SignInPages.browserName(request));
    return request.call(SignInOperations.FINISH_OPEN_ID, apiRequest).token();
  }

  private static void runOrShowSignInError(ConsoleRequest request, Runnable step) {
    if (!request.exchange().confidential()) {
      SignInPages.showHttpsRequired(request);
      return;
    }
    try {
      step.run();
    } catch (MillraceException e) {
      SignInPages.showProblem(request, e);
    }
  }
}
