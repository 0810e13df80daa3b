package dev.millrace.console.account;

import static java.nio.charset.StandardCharsets.UTF_8;

import dev.millrace.base.ErrorCode;
import dev.millrace.base.MillraceException;
import dev.millrace.client.operation.Operation;
import dev.millrace.client.operation.SignInOperations;
import dev.millrace.client.operation.SignInOperations.BeginOpenId;
import dev.millrace.client.operation.SignInOperations.FinishOpenId;
import dev.millrace.client.operation.SignInOperations.OpenIdRedirect;
import dev.millrace.console.frame.Form;
import dev.millrace.console.frame.Routes;
import dev.millrace.console.frame.Url;
import dev.millrace.console.frame.Visit;
import java.time.Duration;
import java.util.HexFormat;
import java.util.Optional;

/// Sends a browser to the OpenID provider, and takes it back. A link leads here, because the
/// content policy lets no form end at another site.
public final class OpenIdPages {
  /// It has the seed of the sign-in, a dot, and the page to show afterwards.
  private static final String COOKIE = "millrace-openid";

  private static final Duration LIFE = Duration.ofMinutes(30);
  private static final int NEXT_CHARS = 2000;

  private OpenIdPages() {}

  static void addTo(Routes routes) {
    routes.open("GET", "/sign-in/openid", visit -> orSignInPage(visit, () -> begin(visit)));
    routes.open("GET", "/sign-in/callback", visit -> orSignInPage(visit, () -> finish(visit)));
    routes.open(
        "GET",
        "/sign-in/openid-link",
        visit ->
            visit.fragment(
                "account/openid-link", visit.call(SignInOperations.METHODS, Operation.NONE)));
  }

  /// The address that must be registered at the provider.
  public static String redirectUri(Visit visit) {
    return visit.origin() + "/sign-in/callback";
  }

  private static void begin(Visit visit) {
    OpenIdRedirect redirect =
        visit.call(SignInOperations.BEGIN_OPEN_ID, new BeginOpenId(redirectUri(visit)));
    String next = HexFormat.of().formatHex(visit.query().text("next").getBytes(UTF_8));
    visit
        .exchange()
        .setCookie(
            COOKIE,
            redirect.seed() + "." + (next.length() > NEXT_CHARS ? "" : next),
            Optional.of(LIFE));
    visit.redirect(redirect.url());
  }

  private static void finish(Visit visit) {
    Form query = visit.query();
    if (query.checked("error")) {
      // Anyone can make such a link, so only the code of the error is shown.
      String code =
          query.optional("error").filter(it -> it.matches("[a-z_]{1,40}")).orElse("error");
      throw new MillraceException(
          ErrorCode.UNAUTHENTICATED,
          "sign-in: the provider refused it (" + code + "): try again, or ask an administrator");
    }
    String[] kept =
        visit
            .exchange()
            .cookie(COOKIE)
            .filter(it -> it.matches("\\w+\\.(?:\\p{XDigit}{2})*+"))
            .orElse(".")
            .split("\\.", 2);
    var request =
        new FinishOpenId(
            query.text("code"),
            query.text("state"),
            redirectUri(visit),
            kept[0],
            SignInPages.browser(visit));
    visit.beginSession(visit.call(SignInOperations.FINISH_OPEN_ID, request).token());
    visit.exchange().clearCookie(COOKIE);
    visit.redirect(Url.local(new String(HexFormat.of().parseHex(kept[1]), UTF_8)));
  }

  private static void orSignInPage(Visit visit, Runnable step) {
    if (!visit.exchange().confidential()) {
      SignInPages.showHttps(visit);
      return;
    }
    try {
      step.run();
    } catch (MillraceException e) {
      SignInPages.showProblem(visit, e);
    }
  }
}
