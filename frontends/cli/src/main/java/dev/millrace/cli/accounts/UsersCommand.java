package dev.millrace.cli.accounts;

import dev.millrace.cli.command.Arguments;
import dev.millrace.cli.command.Command;
import dev.millrace.cli.command.Passwords;
import dev.millrace.cli.command.QuotaArguments;
import dev.millrace.cli.command.Session;
import dev.millrace.cli.command.Syntax;
import dev.millrace.cli.show.JsonFields;
import dev.millrace.cli.show.Table;
import dev.millrace.client.access.KeyLimit;
import dev.millrace.client.access.Role;
import dev.millrace.client.operation.AccountOperations;
import dev.millrace.client.operation.AccountOperations.AddUser;
import dev.millrace.client.operation.AccountOperations.ChangeUser;
import dev.millrace.client.operation.AccountOperations.CreateToken;
import dev.millrace.client.operation.AccountOperations.Credential;
import dev.millrace.client.operation.AccountOperations.Issued;
import dev.millrace.client.operation.AccountOperations.Named;
import dev.millrace.client.operation.AccountOperations.OfUser;
import dev.millrace.client.operation.AccountOperations.RevokeCredential;
import dev.millrace.client.operation.AccountOperations.SetPassword;
import dev.millrace.client.operation.AccountOperations.User;
import dev.millrace.client.operation.QuotaOperations;
import dev.millrace.client.operation.QuotaOperations.AccountUsage;
import dev.millrace.client.operation.QuotaOperations.SetAccountQuota;
import dev.millrace.client.operation.RecordJson;
import dev.millrace.client.operation.RuleOperations;
import dev.millrace.client.operation.RuleOperations.RuleFilter;
import dev.millrace.client.operation.RuleOperations.RuleStatus;
import dev.millrace.client.operation.SignInOperations;
import dev.millrace.client.operation.SignInOperations.InvitationLink;
import dev.millrace.client.operation.SignInOperations.SetProfile;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/// Implements `millrace users`, which lists and changes accounts and their permissions, tokens and
/// access keys.
public final class UsersCommand implements Command {

  @Override
  public void define(Syntax syntax) {
    // Each string has an action's name, its arguments, and the options that it accepts. The first
    // action, `ls`, is the default. Each option's help text begins with the actions that use it.
    syntax.actions(
        "ls",
        "add NAME --role --full-name --email --commands --password-stdin",
        "set NAME --role --commands --full-name --email --quota --slots",
        "invite NAME",
        "reset-second-factor NAME",
        "disable NAME",
        "enable NAME",
        "password NAME --password-stdin",
        "rm NAME",
        "grant NAME BUCKET[/PREFIX] RIGHTS",
        "revoke NAME BUCKET[/PREFIX] [RIGHTS]",
        "attach NAME POLICY",
        "detach NAME POLICY",
        "token NAME --label --expires --only --rights",
        "tokens NAME",
        "revoke-token NAME ID",
        "key NAME --label --expires --only --rights --access-key --secret-stdin",
        "keys [NAME]",
        "revoke-key NAME ID");
    syntax
        .value("ROLE", "add, set: administrator or user (default: user)", "--role")
        .value(
            "yes|no",
            "add, set: whether the account may run shell commands in jobs (default: no)",
            "--commands")
        .value("TEXT", "add, set: the user's full name", "--full-name")
        .value(
            "ADDRESS",
            "add, set: the user's e-mail address, which they can also use to sign in",
            "--email")
        .value(
            "SIZE|none",
            "set: limit the total size of the account's buckets and job results",
            "--quota")
        .value(
            "N|none", "set: limit how many tasks the account can run at the same time", "--slots")
        .flag("add, password: read the password from standard input", "--password-stdin")
        .value("TEXT", "token, key: a description of its purpose", "--label")
        .value(
            "TIME",
            "token, key: how long it stays valid, such as 90d (default: until revoked)",
            "--expires")
        .value("BUCKET[/PREFIX]", "token, key: restrict it to this bucket or folder", "--only")
        .value(
            "RIGHTS",
            "token, key: restrict it to these permissions: one or more of read,write,delete",
            "--rights")
        .value(
            "ID",
            "key: use this access key ID instead of generating one (requires --secret-stdin)",
            "--access-key")
        .flag("key: read the secret key from standard input", "--secret-stdin")
        .actionWords("RIGHTS is a comma-separated list of permissions: read,write,delete,share")
        .example("millrace users add anna --password-stdin < password.txt")
        .example("millrace users grant anna lab/scans read,write")
        .example("millrace users token anna --label backup")
        .example("millrace users key anna --json")
        .example("millrace users key anna --only lab/scans --rights read --expires 30d");
  }

  @Override
  public void run(Arguments arguments, Session session) {
    String action = arguments.action();
    if (action.equals("ls")) {
      list(session);
      return;
    }
    if (action.equals("keys")) {
      AccessKeyActions.list(arguments.optionalWord(1), session);
      return;
    }
    // Word 0 is the action, and word 1 the account. The `default` case below is `revoke-token`.
    String name = arguments.word(1);
    switch (action) {
      case "add" -> add(name, arguments, session);
      case "set" -> set(name, arguments, session);
      case "invite" -> {
        InvitationLink link = session.call(SignInOperations.INVITE, new Named(name));
        session.printResult(link, link.url());
      }
      case "reset-second-factor" -> {
        User user = session.call(SignInOperations.RESET_SECOND_FACTOR, new Named(name));
        session.printResult(user, "turned off the second factor of " + name);
      }
      case "enable" ->
          change(
              new ChangeUser(name, Optional.empty(), Optional.of(true), Optional.empty()), session);
      case "disable" -> {
        var request = new ChangeUser(name, Optional.empty(), Optional.of(false), Optional.empty());
        User user = session.call(AccountOperations.CHANGE_USER, request);
        RemainingAccess.afterRemoval(session).printResult(JsonFields.of(user), describe(user));
        warnAboutStoppedRules(name, session);
      }
      case "password" -> {
        var request = new SetPassword(name, Passwords.read(arguments, session));
        User user = session.call(AccountOperations.SET_PASSWORD, request);
        session.printResult(
            user, "set the password for " + name + " and signed out their sessions");
      }
      case "rm" -> {
        var _ = session.call(AccountOperations.REMOVE_USER, new Named(name));
        RemainingAccess.afterRemoval(session)
            .printResult(
                new JsonFields().with("removed", name),
                "removed account " + name + "; its files were kept");
        warnAboutStoppedRules(name, session);
      }
      case "grant", "revoke" -> {
        var rights = GrantArguments.parse(arguments.words());
        User user =
            session.call(
                action.equals("grant") ? AccountOperations.GRANT : AccountOperations.REVOKE,
                rights);
        String groups =
            user.groups().isEmpty()
                ? ""
                : "; and those of its groups: " + String.join(", ", user.groups());
        String text = "rights of " + name + ": " + rights(user) + groups;
        if (action.equals("grant")) {
          session.printResult(user, text);
        } else {
          RemainingAccess.afterRevoking(rights, List.of(name), session)
              .printResult(JsonFields.of(user), text);
        }
      }
      case "attach" -> GrantArguments.attach(arguments.words(), /* group= */ false, session);
      case "detach" -> GrantArguments.detach(arguments.words(), /* group= */ false, session);
      case "token" -> token(name, arguments, session);
      case "tokens" -> tokens(name, session);
      case "key" -> AccessKeyActions.create(name, arguments, session);

      case "revoke-key" -> AccessKeyActions.revoke(name, arguments.word(2), session);
      default -> {
        String id = arguments.word(2);
        var _ =
            session.call(
                AccountOperations.REVOKE_CREDENTIAL, new RevokeCredential(Optional.of(name), id));
        session.printResult(Map.of("revoked", id), "revoked " + id);
      }
    }
  }

  private static void add(String name, Arguments arguments, Session session) {
    var request =
        new AddUser(
            name,
            arguments.constant("--role", Role.values()).orElse(Role.USER),
            Passwords.readIfFromStdin(arguments, session),
            arguments.binaryChoice("--commands", "yes", "no").orElse(false),
            arguments.value("--full-name"),
            arguments.value("--email"));
    User user = session.call(AccountOperations.ADD_USER, request);
    session.printResult(
        user, "created " + user.role().word() + " " + name + "; permissions: " + rights(user));
    // A new user normally gets a bucket with the same name, so having no grants means that this
    // bucket name was taken.
    if (user.grants().isEmpty() && user.role() == Role.USER) {
      session.printNotice(
          "bucket '%s' already exists, so the new account was not given access to it: see 'millrace users grant'"
              .formatted(name));
    }
    if (!user.hasPassword()) {
      session.printNotice(
          "to let this user sign in, set a password with 'millrace users password %s' or create an invitation link with 'millrace users invite %s'"
              .formatted(name, name));
    }
  }

  /// Runs `users set`, which takes up to three requests: for the profile, for the quota, and for
  /// the role and the permission to run commands. It prints the account's usage if a limit was
  /// changed, and otherwise its role and state.
  private static void set(String name, Arguments arguments, Session session) {
    var change =
        new ChangeUser(
            name,
            arguments.constant("--role", Role.values()),
            /* enabled= */ Optional.empty(),
            arguments.binaryChoice("--commands", "yes", "no"));
    var profile =
        new SetProfile(
            Optional.of(name), arguments.value("--full-name"), arguments.value("--email"));
    var limits =
        new SetAccountQuota(
            name,
            QuotaArguments.size(arguments, "--quota"),
            QuotaArguments.count(arguments, "--slots"));
    if (profile.fullName().isPresent() || profile.email().isPresent()) {
      var _ = session.call(SignInOperations.SET_PROFILE, profile);
    }
    if (limits.limitBytes().isEmpty() && limits.slots().isEmpty()) {
      change(change, session);
      return;
    }
    AccountUsage usage = QuotaArguments.call(session, QuotaOperations.SET_ACCOUNT, limits);
    JsonFields fields =
        JsonFields.of(session.call(AccountOperations.CHANGE_USER, change))
            .with("quota", RecordJson.fields(usage));
    session.printResult(
        fields,
        "%s: uses %s; slots: %s"
            .formatted(
                name,
                QuotaArguments.formatUsage(usage.usedBytes(), usage.limitBytes()),
                usage.slots().map(Object::toString).orElse("no limit")));
  }

  /// Prints a notice for each automation rule of an account that was just disabled or removed. A
  /// rule runs jobs on behalf of its owner, so it can't continue without the account.
  private static void warnAboutStoppedRules(String owner, Session session) {
    for (RuleStatus rule :
        session.call(RuleOperations.LIST_RULES, new RuleFilter(Optional.empty())).rules()) {
      if (rule.owner().equals(owner)) {
        session.printNotice(
            "the rule %s owned by %s has stopped processing files: transfer it to another account with 'millrace rules edit %s --owner NAME'"
                .formatted(rule.name(), owner, rule.name()));
      }
    }
  }

  /// Changes an account, and prints the result. Fields that are empty in `request` stay unchanged.
  private static void change(ChangeUser request, Session session) {
    User user = session.call(AccountOperations.CHANGE_USER, request);
    session.printResult(user, describe(user));
  }

  private static String describe(User user) {
    return "%s: %s, %s, %s run shell commands"
        .formatted(
            user.name(),
            user.role().word(),
            stateLabel(user),
            user.mayRunCommands() ? "may" : "may not");
  }

  private static void list(Session session) {
    session.list(
        session.call(AccountOperations.LIST_USERS).users(),
        new Table("NAME", "ROLE", "STATE", "COMMANDS", "GROUPS", "RIGHTS", "PERSON"),
        user ->
            List.of(
                user.name(),
                user.role().word(),
                stateLabel(user),
                user.mayRunCommands() ? "yes" : "no",
                String.join(",", user.groups()),
                rights(user),
                (user.fullName().orElse("") + user.email().map(it -> " <" + it + ">").orElse(""))
                    .strip()));
  }

  private static void token(String name, Arguments arguments, Session session) {

    var request =
        new CreateToken(
            Optional.of(name),
            arguments.value("--label").orElse(""),
            AccessKeyActions.lifetimeMillis(arguments),
            AccessKeyActions.keyLimit(arguments));
    Issued issued = session.call(AccountOperations.CREATE_TOKEN, request);
    session.printResult(issued, issued.token());
    session.hint("the token is shown only once: send it as 'Authorization: Bearer TOKEN'");
  }

  static void tokens(String name, Session session) {
    List<Credential> all =
        session
            .call(AccountOperations.LIST_CREDENTIALS, new OfUser(Optional.of(name)))
            .credentials();
    session.list(
        all,
        new Table("ID", "KIND", "CREATED", "EXPIRES", "FROM", "LIMIT", "LABEL"),
        it ->
            List.of(
                it.id(),
                it.session() ? "session" : "token",
                session.time(it.createdMillis()),
                it.expiresMillis().map(session::time).orElse("never"),
                it.address(),
                it.limit().map(KeyLimit::text).orElse("none"),
                it.label()));
  }

  /// Returns the account's state. It is `suspended` if the account is enabled, but its LDAP or
  /// OpenID Connect identity is suspended.
  static String stateLabel(User user) {
    if (!user.enabled()) {
      return "disabled";
    }
    return user.active() ? "enabled" : "suspended";
  }

  private static String rights(User user) {
    return user.role() == Role.ADMINISTRATOR
        ? "all"
        : GrantArguments.describe(user.grants(), user.policies());
  }
}
