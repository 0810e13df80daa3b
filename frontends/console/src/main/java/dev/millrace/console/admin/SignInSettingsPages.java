package dev.millrace.console.admin;

import dev.millrace.client.operation.SignInAdminOperations;
import dev.millrace.client.operation.SignInAdminOperations.ChangeSignIn;
import dev.millrace.client.operation.SignInAdminOperations.SignInSetting;
import dev.millrace.client.operation.SignInAdminOperations.SignInState;
import dev.millrace.client.operation.SignInAdminOperations.TestSignIn;
import dev.millrace.console.account.OpenIdPages;
import dev.millrace.console.frame.ConsoleRequest;
import dev.millrace.console.frame.Form;
import dev.millrace.console.frame.Routes;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Collectors;

/// The sign-in settings page. It has one form for each group of settings, such as the keys that
/// start with `ldap.` or `oidc.`.
public final class SignInSettingsPages {
  private static final String PATH = PeoplePages.PATH + "/sign-in";

  private SignInSettingsPages() {}

  static void addTo(Routes routes) {
    routes.get(PATH, request -> request.page("admin/sign-in", state(request)));
    routes.post(
        PATH,
        request -> {
          request.call(SignInAdminOperations.CHANGE, new ChangeSignIn(values(request)));
          request.done("Saved the sign-in settings.", PATH);
        });
    routes.post(PATH + "/test", SignInSettingsPages::test);
  }

  /// Tests the form's unsaved values, with the other sign-in method turned off.
  private static void test(ConsoleRequest request) {
    Map<String, String> values = values(request);
    values.putIfAbsent("ldap.url", "");
    values.putIfAbsent("oidc.issuer", "");
    request.dialog(
        "admin/sign-in-test",
        request.call(
            SignInAdminOperations.TEST,
            new TestSignIn(
                values,
                request.form().optional("user"),
                Optional.of(OpenIdPages.redirectUri(request)))));
  }

  private static SignInState state(ConsoleRequest request) {
    return request.call(SignInAdminOperations.SHOW);
  }

  /// Returns the settings that the submitted form has a field for (`form.checked` tests that). A
  /// saved secret is never shown in its field, so an empty secret field is left out, which keeps
  /// the secret. Its `remove-KEY` checkbox includes the empty value instead.
  private static Map<String, String> values(ConsoleRequest request) {
    Form form = request.form();
    return state(request).settings().stream()
        .filter(it ->
            it.secret()
                ? form.optional(it.key()).isPresent() || form.checked("remove-" + it.key())
                : form.checked(it.key()))
        .map(SignInSetting::key)
        .collect(Collectors.toMap(key -> key, form::text, (first, _) -> first, HashMap::new));
  }
}
