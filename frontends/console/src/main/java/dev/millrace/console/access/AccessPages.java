package dev.millrace.console.access;

import dev.millrace.base.MillraceException;
import dev.millrace.client.access.Capability;
import dev.millrace.client.operation.AccessKeyOperations;
import dev.millrace.client.operation.AccessKeyOperations.RevokeKey;
import dev.millrace.client.operation.AccessOperations;
import dev.millrace.client.operation.AccessOperations.AccessReport;
import dev.millrace.client.operation.AccessOperations.EndAccess;
import dev.millrace.client.operation.AccessOperations.ListAccess;
import dev.millrace.client.operation.AccessOperations.Withhold;
import dev.millrace.client.operation.AccountOperations.OfUser;
import dev.millrace.client.operation.AccountOperations.User;
import dev.millrace.console.frame.ConsoleRequest;
import dev.millrace.console.frame.Form;
import dev.millrace.console.frame.Routes;
import dev.millrace.console.frame.Url;
import java.util.EnumSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;

/// The web console's "Manage access" pages, which show who can access files and why, and let that
/// access be revoked. They can also *withhold* (deny) a *capability*, such as creating buckets or
/// publishing files, from one account or from all.
public final class AccessPages {
  /// The access page for one bucket, folder or file, or for the policies and ACLs of all buckets.
  ///
  /// @param place the bucket, folder or file, or an empty string for all buckets
  /// @param withheld the capabilities that are denied to all accounts
  /// @param members the users and groups with permissions on the folder, or empty for all buckets
  public record View(
      String place,
      AccessReport report,
      AccessOperations.Withheld withheld,
      Optional<GranteePages.Members> members) {}

  /// The access keys and withheld capabilities that a user's page shows along with the account.
  public record OfPerson(AccessKeyOperations.AccessKeys keys, AccessOperations.Withheld withheld) {}

  private AccessPages() {}

  public static void addTo(Routes routes) {
    routes.get("/access", AccessPages::show);
    GranteePages.addTo(routes);
    routes.get(
        "/access/public",
        request -> request.fragment("access/public", request.call(AccessOperations.LIST_PUBLIC)));
    routes.get("/people/users/{name}/access", AccessPages::showUserAccess);
    routes.get("/access/end", AccessPages::askToRevokeAccess);
    routes.post("/access/end", AccessPages::revokeAccess);
    routes.post("/access/withheld", AccessPages::withhold);
    routes.post("/people/users/{name}/access-keys/{id}/revoke", AccessPages::revokeKey);
  }

  public static OfPerson of(ConsoleRequest request, String name) {
    var user = new OfUser(Optional.of(name));
    return new OfPerson(
        request.call(AccessKeyOperations.LIST, user),
        request.call(AccessOperations.WITHHELD, user));
  }

  /// Responds to a change that revoked access, by showing `message` and going to `url`. If other
  /// access remains, the browser is sent to the list of that access instead. Two things count as
  /// remaining access:
  ///
  /// - Anything that `accounts` can still use.
  /// - Any public access, bucket policy or ACL. These stay in effect even after the account that
  ///   created them has lost its permissions.
  ///
  /// @param place the affected bucket or folder, or empty for all buckets
  /// @param accounts the accounts that lost permissions and still exist
  public static void respondToRevocation(
      ConsoleRequest request,
      String message,
      Optional<String> place,
      List<String> accounts,
      String url) {
    AccessReport report;
    try {
      // If there are no accounts to check, it is enough to list the S3 policies and ACLs.
      report =
          request.call(
              AccessOperations.LIST,
              new ListAccess(
                  place, /* user= */ Optional.empty(), /* onlyS3= */ accounts.isEmpty()));
    } catch (MillraceException _) {
      request.done(message + " Millrace couldn’t check whether other access remains.", url);
      return;
    }
    if (report.entries().stream().anyMatch(it -> it.remainsAfter(accounts))) {
      request.done(
          message + " Other access remains: check this list.",
          Url.of("/access", "place", place.orElse("")));
    } else {
      request.done(message, url);
    }
  }

  /// Withholds the capabilities that apply only to S3, such as creating buckets and publishing
  /// files, from a new user.
  ///
  /// @return a sentence for the administrator if that isn't possible yet, or else an empty string
  public static String withholdS3Capabilities(ConsoleRequest request, User user) {
    try {
      request.call(
          AccessOperations.WITHHOLD,
          new Withhold(Optional.of(user.name()), Capability.ofS3(), /* allow= */ Set.of()));
      return "";
    } catch (MillraceException e) {
      return " The account can still create buckets and publish files: " + e.getMessage();
    }
  }

  /// Shows all access to one place (a bucket, folder or file). Without a place, it shows only the
  /// S3 policies and ACLs of all buckets.
  private static void show(ConsoleRequest request) {
    Optional<String> place = request.query().optional("place");
    request.page(
        "access/access",
        new View(
            place.orElse(""),
            request.call(
                AccessOperations.LIST,
                new ListAccess(place, /* user= */ Optional.empty(), /* onlyS3= */ place.isEmpty())),
            request.call(AccessOperations.WITHHELD, new OfUser(Optional.empty())),
            place.map(it -> GranteePages.members(request, it))));
  }

  /// Renders everything that a user can access. The user's page loads this fragment lazily, because
  /// it searches all buckets.
  private static void showUserAccess(ConsoleRequest request) {
    request.fragment(
        "access/of-person",
        request.call(
            AccessOperations.LIST,
            new ListAccess(
                /* place= */ Optional.empty(),
                Optional.of(request.path("name")),
                /* onlyS3= */ false)));
  }

  private static void askToRevokeAccess(ConsoleRequest request) {
    request.confirm(
        "Revoke this access?",
        "Anyone who relies on it will lose access to %s. This can’t be undone here."
            .formatted(request.formats().name(request.query().required("at"))),
        "/access/end?" + request.exchange().rawQuery(),
        "Revoke access");
  }

  /// Revokes one entry of the access list. The query gives the entry's `id`, and the place (`at`)
  /// for which it was listed. Its `user` or `place` identifies the page to return to.
  private static void revokeAccess(ConsoleRequest request) {
    Form query = request.query();
    request.call(AccessOperations.END, new EndAccess(query.required("at"), query.required("id")));
    request.done("Revoked the access.", returnUrl(query));
  }

  /// Saves the form of allowed actions, for one user or else for all accounts. Every capability
  /// whose box isn't checked is withheld. To clear the earlier choices, the request also lists all
  /// capabilities as allowed. This works because withholding wins if a capability is in both sets.
  private static void withhold(ConsoleRequest request) {
    Set<Capability> withheld = EnumSet.allOf(Capability.class);
    withheld.removeIf(it -> request.form().checked(it.word()));
    request.call(
        AccessOperations.WITHHOLD,
        new Withhold(
            request.query().optional("user"),
            withheld,
            /* allow= */ EnumSet.allOf(Capability.class),
            /* ownBucketsOnly= */ Optional.of(!request.form().checked("destroy-anywhere"))));
    request.done("Saved the allowed actions.", returnUrl(request.query()));
  }

  private static void revokeKey(ConsoleRequest request) {
    String name = request.path("name");
    request.call(AccessKeyOperations.REVOKE, new RevokeKey(Optional.of(name), request.path("id")));
    request.done("Revoked the access key.", personUrl(name));
  }

  private static String personUrl(String name) {
    return "/people/users/" + Url.encode(name);
  }

  private static String returnUrl(Form query) {
    return query
        .optional("user")
        .map(AccessPages::personUrl)
        .orElse(Url.of("/access", "place", query.text("place")));
  }
}
