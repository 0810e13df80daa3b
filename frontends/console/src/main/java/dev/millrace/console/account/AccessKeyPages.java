package dev.millrace.console.account;

import dev.millrace.client.access.KeyLimit;
import dev.millrace.client.operation.AccessKeyOperations;
import dev.millrace.client.operation.AccessKeyOperations.IssuedAccessKey;
import dev.millrace.console.frame.ConsoleRequest;
import dev.millrace.console.frame.Form;
import dev.millrace.console.frame.Routes;
import java.net.URI;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.TimeUnit;

/// Creates and revokes a user's S3 access keys, which are listed on the My account page.
public final class AccessKeyPages {
  /// A POSIX shell command that configures an S3 tool.
  public record Setting(String tool, String text) {}

  private AccessKeyPages() {}

  static void addTo(Routes routes) {
    routes.get("/account/new-access-key", request -> request.dialog("account/new-access-key", ""));
    routes.post("/account/access-keys", AccessKeyPages::create);
    routes.post("/account/access-keys/{id}/revoke", AccessKeyPages::revoke);
  }

  /// Returns the commands that configure common tools for a new key. Keys and endpoints contain no
  /// characters that need more escaping than single quotes.
  public static List<Setting> settings(IssuedAccessKey key) {
    String id = key.accessKey();
    String secret = key.secretKey();
    String url = "'" + key.endpoint() + "'";
    String host = "'" + URI.create(key.endpoint()).getAuthority() + "'";
    String ssl = key.endpoint().startsWith("https:") ? "--ssl" : "--no-ssl";
    String variables = "export AWS_ACCESS_KEY_ID=" + id + " AWS_SECRET_ACCESS_KEY=" + secret;
    return List.of(
        new Setting(
            "AWS CLI, boto3 and the SDKs",
            variables + " AWS_ENDPOINT_URL=" + url + " AWS_DEFAULT_REGION=us-east-1"),
        new Setting(
            "rclone",
            "rclone config create millrace s3 provider=Other access_key_id=%s secret_access_key=%s endpoint=%s"
                .formatted(id, secret, url)),
        new Setting(
            "restic", variables + " RESTIC_REPOSITORY=s3:" + url + "/" + key.user() + "/restic"),
        new Setting(
            "s3cmd",
            "s3cmd --configure --access_key=%s --secret_key=%s --host=%s --host-bucket=%s %s"
                .formatted(id, secret, host, host, ssl)),
        new Setting("mc", "mc alias set millrace " + url + " " + id + " " + secret));
  }

  /// Reads a key's restrictions from the fields of the `account/keyLimit` template.
  static Optional<KeyLimit> limit(Form form) {
    return KeyLimit.parse(form.optional("only"), form.optional("rights"));
  }

  private static void create(ConsoleRequest request) {
    Form form = request.form();
    // The first empty value selects the caller's own account, and the last means no policy.
    var apiRequest =
        new AccessKeyOperations.CreateKey(
            Optional.empty(),
            form.required("label"),
            form.number("days").map(TimeUnit.DAYS::toMillis),
            limit(form),
            Optional.empty());
    request.dialog("account/access-key", request.call(AccessKeyOperations.CREATE, apiRequest));
  }

  private static void revoke(ConsoleRequest request) {
    request.call(
        AccessKeyOperations.REVOKE,
        new AccessKeyOperations.RevokeKey(Optional.empty(), request.path("id")));
    request.done("Revoked the access key.", "/account");
  }
}
