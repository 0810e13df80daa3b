package dev.millrace.cli.accounts;

import dev.millrace.cli.command.Arguments;
import dev.millrace.cli.command.Command;
import dev.millrace.cli.command.Session;
import dev.millrace.cli.command.Syntax;
import dev.millrace.cli.command.UsageException;
import dev.millrace.cli.command.ValueParser;
import dev.millrace.cli.show.Printable;
import dev.millrace.cli.show.Table;
import dev.millrace.client.access.Capability;
import dev.millrace.client.access.Right;
import dev.millrace.client.operation.AccessOperations;
import dev.millrace.client.operation.AccessOperations.AccessEntry;
import dev.millrace.client.operation.AccessOperations.AccessReport;
import dev.millrace.client.operation.AccessOperations.EndAccess;
import dev.millrace.client.operation.AccessOperations.ListAccess;
import dev.millrace.client.operation.AccessOperations.Withhold;
import dev.millrace.client.operation.AccountOperations.OfUser;
import java.util.Collections;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/// `millrace access` shows who can access files and through which grant, and revokes such access
/// (`--end`). It can also disable (*withhold*) capabilities, such as making files public, for one
/// account or for all.
public final class AccessCommand implements Command {
  @Override
  public void define(Syntax syntax) {
    syntax
        .value("NAME", "Show or change access for this account only", "--user")
        .value(
            "ID",
            "Revoke the access that a policy, ACL or link grants to this location. The listing shows each ID",
            "--end")
        .value(
            "WHAT",
            "Deny these abilities to all accounts, or only to --user: one or more of buckets,owning,public,destroy",
            "--withhold")
        .value(
            "WHAT",
            "Restore abilities that were denied with --withhold. With --user, also grant 'public', and 'destroy' in other people's buckets",
            "--allow")
        .flag(
            "With --allow destroy and --user: only in the account's own buckets, as by default",
            "--own-buckets")
        .words("[BUCKET[/KEY]]", 0, 1, "The bucket, folder or file to check (default: all buckets)")
        .example("millrace access ward/bed-1/ecg.csv")
        .example("millrace access --user anna")
        .example("millrace access --withhold public");
  }

  @Override
  public void run(Arguments arguments, Session session) {
    Optional<String> location = arguments.optionalWord(0);
    Optional<String> user = arguments.value("--user");
    Optional<String> idToRevoke = arguments.value("--end");
    boolean ownBuckets = arguments.flag("--own-buckets");
    if (ownBuckets
        && (user.isEmpty() || !capabilities(arguments, "--allow").contains(Capability.DESTROY))) {
      throw new UsageException(
          "--own-buckets limits where an account may destroy versions: use it with '--allow destroy --user NAME'");
    }
    if (arguments.flag("--withhold") || arguments.flag("--allow")) {
      if (location.isPresent() || idToRevoke.isPresent()) {
        throw new UsageException(
            "--withhold and --allow apply to all buckets: don't combine them with anything except --user");
      }
      var request =
          new Withhold(
              user,
              capabilities(arguments, "--withhold"),
              capabilities(arguments, "--allow"),
              ownBuckets ? Optional.of(true) : Optional.empty());
      var withheld = session.call(AccessOperations.WITHHOLD, request);
      session.printResult(withheld, text(withheld, user));
      if (user.isPresent() && !Collections.disjoint(request.allow(), withheld.fromAll())) {
        session.printNotice(
            "--user can't allow what is withheld from all accounts: allow it for all, and withhold it from individual accounts");
      }
      if (user.isEmpty()
          && !Collections.disjoint(
              request.allow(), Set.of(Capability.PUBLIC, Capability.DESTROY))) {
        session.printNotice(
            "'public', and 'destroy' in other people's buckets, must also be allowed for each account, with --user");
      }
    } else if (idToRevoke.isPresent()) {
      if (location.isEmpty() || user.isPresent()) {
        throw new UsageException(
            "--end requires a location and can't be used with --user: use 'millrace access BUCKET --end ID'");
      }
      AccessEntry ended =
          session.call(AccessOperations.END, new EndAccess(location.get(), idToRevoke.get()));
      session.printResult(ended, "ended: " + describeEntry(ended));
    } else {
      list(new ListAccess(location, user, false), session);
    }
  }

  private static void list(ListAccess request, Session session) {
    AccessReport report = session.call(AccessOperations.LIST, request);
    if (session.json()) {
      session.printJson(report);
      return;
    }
    var table = new Table("WHO", "CAN", "BY", "WHERE", "ID", "DETAIL");
    for (AccessEntry it : report.entries()) {
      table.row(
          it.who(),
          Right.words(it.rights()),
          it.by().word(),
          where(it),
          it.id().orElse(""),
          it.detail() + it.suspended().map(why -> " (suspended: " + why + ")").orElse(""));
    }
    table.print(session.out());
    report.denials().forEach(it -> session.line(Printable.of(it)));
    if (request.place().isEmpty()) {
      Optional<String> user = request.user();
      session.line(text(session.call(AccessOperations.WITHHELD, new OfUser(user)), user));
      if (user.isPresent()) {
        AccessKeyActions.list(user, session);
        UsersCommand.tokens(user.get(), session);
      }
    }
  }

  static String describeEntry(AccessEntry entry) {
    return Printable.of(
        "%s can %s %s (%s): %s"
            .formatted(
                entry.who(),
                Right.words(entry.rights()),
                where(entry),
                entry.by().word(),
                entry.detail()));
  }

  private static String where(AccessEntry entry) {
    return entry.place().isEmpty() ? "all buckets" : entry.place();
  }

  private static Set<Capability> capabilities(Arguments arguments, String option) {
    return arguments.value(option).stream()
        .flatMap(words -> Stream.of(words.split(",", -1)))
        .map(word -> ValueParser.constant(option, word.strip(), Capability.values()))
        .collect(Collectors.toSet());
  }

  private static String text(AccessOperations.Withheld withheld, Optional<String> user) {
    return "withheld from all: "
        + words(withheld.fromAll())
        + user.map(name -> "; from " + name + ": " + words(withheld.fromUser())).orElse("")
        + (withheld.ownBucketsOnly().orElse(false)
                && !withheld.fromUser().contains(Capability.DESTROY)
            ? "; destroy only in own buckets"
            : "");
  }

  private static String words(Set<Capability> set) {
    return set.isEmpty()
        ? "nothing"
        : set.stream().sorted().map(Capability::word).collect(Collectors.joining(","));
  }
}
