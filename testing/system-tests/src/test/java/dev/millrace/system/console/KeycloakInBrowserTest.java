package dev.millrace.system.console;

import static dev.millrace.system.signin.OutsideServer.run;
import static org.assertj.core.api.Assertions.assertThat;

import com.microsoft.playwright.Page;
import dev.millrace.system.process.Cli;
import dev.millrace.system.s3.OutsideTools;
import dev.millrace.system.signin.OutsideServer;
import dev.millrace.testkit.Await;
import dev.millrace.testkit.FreePorts;
import java.net.URI;
import java.nio.file.Path;
import java.time.Duration;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/// OpenID Connect with Keycloak. It is called `localhost`, so that it is another site than the
/// console at 127.0.0.1. It allows offline access to `anna`, and not to `guest`.
@Tag("release")
@Tag("needs:curl")
@Tag("fetch:keycloak")
final class KeycloakInBrowserTest extends AbstractConsoleTest {
  private static String keycloak(URI callback, int port) throws Exception {
    return """
    export JAVA_HOME='%s' CALLBACK='%s' JAVA_OPTS='-Xmx512m -XX:+UseSerialGC -XX:TieredStopAtLevel=1'
    export KC_BOOTSTRAP_ADMIN_USERNAME=admin KC_BOOTSTRAP_ADMIN_PASSWORD=admin
    mkdir -p keycloak/data/import
    tar -C keycloak --strip-components=1 -xf '%s'/keycloak-*.tar.gz
    cp '%s' keycloak/data/import
    exec keycloak/bin/kc.sh start-dev --import-realm --db=dev-mem --cache=local \
      --http-host=127.0.0.1 --http-port=%d
    """
        .formatted(
            System.getProperty("java.home"),
            callback,
            OutsideTools.folder("keycloak"),
            Path.of("keycloak/realm.json").toAbsolutePath(),
            port);
  }

  @Test
  void peopleSignInAtTheProviderWithABrowserAndACommand() throws Exception {
    int port = FreePorts.next();
    String issuer = "http://localhost:" + port + "/realms/lab";
    Cli pc = Cli.of(folder.resolve("pc"), folder);
    try (Window admin = firstRun();
        Window anna = stranger();
        Window guest = stranger()) {
      admin.open("/people/sign-in");
      admin.page().locator("#oidc summary").click();
      URI callback = URI.create(admin.page().inputValue("#redirect"));

      try (var _ = OutsideServer.start(cli, keycloak(callback, port), "127.0.0.1", port)) {
        Await.until(
            "the realm", () -> cli.shell("curl -sf " + issuer).status(), status -> status == 0);
        setUp(admin, issuer);

        anna.open("/account");
        anna.checkBothWidths("sign-in-openid");
        atProvider(anna, "anna");
        anna.see("Signed in as Anna Müller (anna).");
        anna.checkBothWidths("account-company");
        guest.open("/");
        atProvider(guest, "guest");
        guest.see("you aren't in a group that is allowed to sign in");
        admin.open("/people/users/anna");
        admin.see("nurses");
        admin.checkBothWidths("person-company");

        assertThat(run(cli, 0, "$MILLRACE sign-in check; $MILLRACE sign-in ls"))
            .doesNotContain("suspended");

        anna.page().context().clearCookies();
        anna.follow("Files");
        anna.see("Session expired");
        Page popup =
            anna.page().waitForPopup(() -> anna.follow("Sign in with your company account"));
        enter(popup, "anna");
        popup.getByText("My account").waitFor();
        anna.follow("Overview");
        anna.seePage("Overview");

        enableAnna(port, false);
        Await.until(
            "anna is suspended",
            Duration.ofMinutes(2),
            () -> run(cli, 0, "$MILLRACE sign-in check; $MILLRACE sign-in ls"),
            text -> text.contains("suspended"));
        enableAnna(port, true);
        anna.page().context().clearCookies();
        anna.open("/account");
        atProvider(anna, "anna");
        anna.see("Signed in as Anna Müller (anna).");
        assertThat(
                logIn(
                    pc,
                    callback.resolve("/"),
                    0,
                    address -> {
                      anna.open(address);
                      anna.press("Approve");
                    }))
            .contains(" as anna;");
      }
      restartNode();
      assertThat(run(cli, 1, "$MILLRACE sign-in check")).contains("no connection");
      assertThat(run(pc, 0, "$MILLRACE ls")).contains("anna");
      guest.follow("Sign in with your company account");
      guest.see("is currently unavailable");
      guest.signIn(ADMINISTRATOR, PASSWORD);
      guest.open("/people/sign-in");
      guest.see("People who have left may keep their access");
      guest.checkBothWidths("sign-in-settings-outage");
    }
  }

  private static void setUp(Window admin, String issuer) {
    admin.fill("Issuer", issuer);
    admin.fill("Client secret", "wrong");
    admin.fill("Groups that may sign in", "/ward-3");
    admin.fill("Group mapping", "/ward-3 -> nurses");
    admin.press("Test");
    admin.see("the provider refuses it");
    admin.press("Close");
    admin.fill("Client secret", "a secret: +/&");
    admin.press("Test");
    admin.see("Test passed");
    admin.press("Close");
    admin.page().locator("#oidc [type=submit]").click();
    admin.see("People sign in with their company accounts.");
  }

  private static void atProvider(Window window, String name) {
    window.follow("Sign in with your company account");
    enter(window.page(), name);
  }

  private static void enter(Page page, String name) {
    page.fill("#username", name);
    page.fill("#password", PASSWORD);
    page.click("#kc-login");
  }

  private void enableAnna(int port, boolean enabled) throws Exception {
    run(
        cli,
        0,
        """
        token=$(curl -sf -d 'grant_type=password&client_id=admin-cli&username=admin&password=admin' \
          http://localhost:%d/realms/master/protocol/openid-connect/token | cut -d '"' -f 4)
        curl -sf -X PUT -H "Authorization: Bearer $token" -H 'Content-Type: application/json' \
          -d '{"enabled":%b}' http://localhost:%d/admin/realms/lab/users/anna
        """
            .formatted(port, enabled, port));
  }
}
