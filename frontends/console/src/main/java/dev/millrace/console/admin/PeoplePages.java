package dev.millrace.console.admin;

import dev.millrace.base.ErrorCode;
import dev.millrace.base.MillraceException;
import dev.millrace.base.Text;
import dev.millrace.client.access.Role;
import dev.millrace.client.operation.AccountOperations;
import dev.millrace.client.operation.AccountOperations.AddUser;
import dev.millrace.client.operation.AccountOperations.ChangeUser;
import dev.millrace.client.operation.AccountOperations.Credential;
import dev.millrace.client.operation.AccountOperations.Group;
import dev.millrace.client.operation.AccountOperations.Named;
import dev.millrace.client.operation.AccountOperations.OfUser;
import dev.millrace.client.operation.AccountOperations.RevokeCredential;
import dev.millrace.client.operation.AccountOperations.SetPassword;
import dev.millrace.client.operation.AccountOperations.User;
import dev.millrace.client.operation.RuleOperations;
import dev.millrace.client.operation.RuleOperations.RuleFilter;
import dev.millrace.client.operation.RuleOperations.RuleStatus;
import dev.millrace.console.access.AccessPages;
import dev.millrace.console.account.SignInPages;
import dev.millrace.console.frame.ConsoleRequest;
import dev.millrace.console.frame.Form;
import dev.millrace.console.frame.Routes;
import dev.millrace.console.frame.Url;
import java.util.List;
import java.util.Locale;
import java.util.Optional;

/// The web console's People pages, on which an administrator lists accounts and groups, and
/// creates, changes, disables or removes an account.
public final class PeoplePages {
  static final String PATH = "/people";

  public record People(List<User> users, List<Group> groups) {}

  /// The page of one account.
  ///
  /// @param groups the groups that the account belongs to
  /// @param credentials the account's sessions and tokens
  /// @param access the account's S3 access keys, and the capabilities that are withheld from it
  public record Person(
      User user, List<Group> groups, List<Credential> credentials, AccessPages.OfPerson access) {}

  private PeoplePages() {}

  public static void addTo(Routes routes) {
    String accountPath = PATH + "/users/{name}";
    routes.get(
        PATH,
        request ->
            request.page("admin/people", new People(users(request), GroupPages.groups(request))));
    routes.get(PATH + "/new-user", request -> request.dialog("admin/new-user", ""));
    routes.post(PATH + "/users", PeoplePages::add);
    routes.get(accountPath, PeoplePages::show);
    routes.post(accountPath, PeoplePages::change);
    routes.post(accountPath + "/enable", request -> enable(request, true));
    routes.post(accountPath + "/disable", request -> enable(request, false));
    routes.get(
        accountPath + "/password",
        request -> request.dialog("admin/password", request.path("name")));
    routes.post(accountPath + "/password", PeoplePages::setPassword);
    routes.get(accountPath + "/remove", PeoplePages::askToRemove);
    routes.post(accountPath + "/remove", PeoplePages::remove);
    routes.post(accountPath + "/credentials/{id}/revoke", PeoplePages::revokeCredential);
    PersonForms.addTo(routes, accountPath);
    SignInSettingsPages.addTo(routes);
    PolicyPages.addTo(routes);
    GrantForms.addTo(routes, PATH + "/users/", AccountOperations.GRANT, AccountOperations.REVOKE);
  }

  public static String url(String name) {
    return PATH + "/users/" + Url.encode(name);
  }

  static List<User> users(ConsoleRequest request) {
    return request.call(AccountOperations.LIST_USERS).users();
  }

  private static void show(ConsoleRequest request) {
    String name = request.path("name");
    User user =
        users(request).stream()
            .filter(it -> it.name().equals(name))
            .findFirst()
            .orElseThrow(() ->
                new MillraceException(
                    ErrorCode.NO_SUCH_RECORD,
                    "account '%s': no such account: choose one under People"
                        .formatted(Text.printable(name))));
    request.page(
        "admin/person",
        new Person(
            user,
            GroupPages.groups(request).stream()
                .filter(group -> group.members().contains(name))
                .toList(),
            request
                .call(AccountOperations.LIST_CREDENTIALS, new OfUser(Optional.of(name)))
                .credentials(),
            AccessPages.of(request, name)));
  }

  private static void add(ConsoleRequest request) {
    Form form = request.form();
    String name = form.required("name").strip().toLowerCase(Locale.ROOT);
    var apiRequest =
        new AddUser(
            name,
            role(form),
            Optional.of(SignInPages.newPassword(form)).filter(it -> !it.isEmpty()),
            /* mayRunCommands= */ form.checked("commands"),
            form.optional("full-name"),
            form.optional("email"));
    User user = request.call(AccountOperations.ADD_USER, apiRequest);
    // Take the S3-only capabilities, such as creating buckets, away from the new user. The result
    // is a warning if that isn't possible yet, and otherwise empty.
    String withheldAccessNote = AccessPages.withholdS3Capabilities(request, user);
    // A new account normally gets its own bucket, with the same name. If it has no permissions
    // (`grants`), that bucket name was already taken.
    String warnings =
        (user.grants().isEmpty()
                ? " A bucket with this name already exists, and the account was not given access to it."
                : "")
            + withheldAccessNote;
    if (user.hasPassword()) {
      request.done(
          "Created the account "
              + name
              + (user.grants().isEmpty() ? "." : " and its bucket.")
              + warnings,
          url(name));
    } else {
      PersonForms.invite(request, name, warnings);
    }
  }

  private static void change(ConsoleRequest request) {
    String name = request.path("name");
    Form form = request.form();
    request.call(
        AccountOperations.CHANGE_USER,
        new ChangeUser(
            name,
            Optional.of(role(form)),
            /* enabled= */ Optional.empty(),
            /* mayRunCommands= */ Optional.of(form.checked("commands"))));
    request.done("Saved the role for " + name + ".", url(name));
  }

  private static void enable(ConsoleRequest request, boolean enabled) {
    String name = request.path("name");
    request.call(
        AccountOperations.CHANGE_USER,
        new ChangeUser(
            name,
            /* role= */ Optional.empty(),
            Optional.of(enabled),
            /* mayRunCommands= */ Optional.empty()));
    if (enabled) {
      request.done("Enabled " + name + ".", url(name));
    } else {
      AccessPages.respondToRevocation(
          request,
          "Disabled " + name + "." + stoppedRulesNote(request, name),
          /* place= */ Optional.empty(),
          /* accounts= */ List.of(),
          url(name));
    }
  }

  private static void setPassword(ConsoleRequest request) {
    String name = request.path("name");
    request.call(
        AccountOperations.SET_PASSWORD,
        new SetPassword(name, SignInPages.newPassword(request.form())));
    request.done("Set the password for " + name + " and signed the account out.", url(name));
  }

  /// Returns a sentence that tells the administrator which rules (folder automations) stop when an
  /// account is disabled or removed, or an empty string if the account owns no rules.
  private static String stoppedRulesNote(ConsoleRequest request, String owner) {
    List<String> names =
        request.call(RuleOperations.LIST_RULES, new RuleFilter(Optional.empty())).rules().stream()
            .filter(rule -> rule.owner().equals(owner))
            .map(RuleStatus::name)
            .toList();
    return names.isEmpty()
        ? ""
        : " Its rules stop until you transfer them to another account on the Rules page: %s."
            .formatted(String.join(", ", names));
  }

  private static void askToRemove(ConsoleRequest request) {
    String name = request.path("name");
    request.confirm(
        "Remove " + name + "?",
        "The account’s permissions, tokens and shared links will be permanently revoked. Its files are kept. To block access temporarily, disable the account instead."
            + stoppedRulesNote(request, name),
        "Remove account");
  }

  /// Removes an account. The browser then returns to the People page, unless some access outlives
  /// its creator, such as a public file or a bucket policy. In that case it shows that access.
  private static void remove(ConsoleRequest request) {
    request.call(AccountOperations.REMOVE_USER, new Named(request.path("name")));
    AccessPages.respondToRevocation(
        request,
        "Removed %s. The account’s files were kept.%s"
            .formatted(request.path("name"), stoppedRulesNote(request, request.path("name"))),
        /* place= */ Optional.empty(),
        /* accounts= */ List.of(),
        PATH);
  }

  private static void revokeCredential(ConsoleRequest request) {
    String name = request.path("name");
    request.call(
        AccountOperations.REVOKE_CREDENTIAL,
        new RevokeCredential(Optional.of(name), request.path("id")));
    request.done("Revoked the session or token.", url(name));
  }

  private static Role role(Form form) {
    return form.text("role").equals(Role.ADMINISTRATOR.word()) ? Role.ADMINISTRATOR : Role.USER;
  }
}
