package dev.millrace.console.admin;

import static dev.millrace.base.MillraceException.invalid;

import dev.millrace.client.access.Right;
import dev.millrace.client.operation.AccountOperations;
import dev.millrace.client.operation.AccountOperations.Rights;
import dev.millrace.client.operation.Operation;
import dev.millrace.console.access.AccessPages;
import dev.millrace.console.access.GranteePages;
import dev.millrace.console.files.Folder;
import dev.millrace.console.frame.ConsoleRequest;
import dev.millrace.console.frame.Form;
import dev.millrace.console.frame.Routes;
import dev.millrace.console.frame.Url;
import dev.millrace.model.Bucket;
import dev.millrace.model.BucketName;
import java.util.List;
import java.util.Optional;
import java.util.function.Function;

/// The forms that grant and revoke the permissions of an account or a group.
public final class GrantForms {
  /// The dialog that grants permissions.
  ///
  /// @param url the URL of the account's or group's page
  public record View(String name, String url, List<Bucket> buckets) {}

  private GrantForms() {}

  /// Registers the routes of the forms, either for accounts or for groups.
  ///
  /// @param path the URL prefix of the account or group pages, to which a name is appended
  static void addTo(
      Routes routes, String path, Operation<Rights, ?> grant, Operation<Rights, ?> revoke) {
    Function<ConsoleRequest, String> url = request -> path + Url.encode(request.path("name"));
    routes.get(
        path + "{name}/grant",
        request ->
            request.dialog(
                "admin/grant",
                new View(request.path("name"), url.apply(request), request.files().buckets())));
    routes.post(
        path + "{name}/grant",
        request -> {
          Rights rights = rights(request, GranteePages.fieldsOfGrant(request));
          String again =
              Url.of(
                  url.apply(request) + "/grant",
                  "bucket",
                  rights.bucket(),
                  "prefix",
                  rights.prefix(),
                  "right",
                  Right.words(rights.rights()));
          if (!GranteePages.askIfMissing(
              request, new Folder(rights.bucket(), rights.prefix()), again)) {
            request.call(grant, rights);
            request.done("Granted the permissions.", url.apply(request));
          }
        });
    routes.post(
        path + "{name}/revoke",
        request -> {
          Rights rights = rights(request, request.query());
          List<String> accounts =
              request.call(revoke, rights) instanceof AccountOperations.Group group
                  ? group.members()
                  : List.of(rights.name());
          AccessPages.respondToRevocation(
              request,
              "Revoked the permissions.",
              Optional.of(rights.bucket() + "/" + rights.prefix()),
              accounts,
              url.apply(request));
        });
  }

  private static Rights rights(ConsoleRequest request, Form form) {
    if (form.all("right").isEmpty()) {
      throw invalid("Select at least one permission");
    }
    return new Rights(
        request.path("name"),
        new BucketName(form.required("bucket")),
        form.text("prefix"),
        Right.parseAll(String.join(",", form.all("right"))));
  }
}
