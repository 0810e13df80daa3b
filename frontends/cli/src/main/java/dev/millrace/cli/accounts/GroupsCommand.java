package dev.millrace.cli.accounts;

import dev.millrace.cli.command.Arguments;
import dev.millrace.cli.command.Command;
import dev.millrace.cli.command.Session;
import dev.millrace.cli.command.Syntax;
import dev.millrace.cli.show.JsonFields;
import dev.millrace.cli.show.Table;
import dev.millrace.client.Millrace;
import dev.millrace.client.operation.AccountOperations;
import dev.millrace.client.operation.AccountOperations.Group;
import dev.millrace.client.operation.AccountOperations.Membership;
import dev.millrace.client.operation.AccountOperations.Named;
import java.util.List;

/// `millrace groups` lists and changes groups, their members and their permissions.
public final class GroupsCommand implements Command {
  @Override
  public void define(Syntax syntax) {
    syntax.actions(
        "ls",
        "add GROUP",
        "rm GROUP",
        "join GROUP USER",
        "leave GROUP USER",
        "grant GROUP BUCKET[/PREFIX] RIGHTS",
        "revoke GROUP BUCKET[/PREFIX] [RIGHTS]",
        "attach GROUP POLICY",
        "detach GROUP POLICY");
    syntax
        .actionWords("RIGHTS is a comma-separated list of permissions: read,write,delete,share")
        .example("millrace groups add nurses")
        .example("millrace groups join nurses anna")
        .example("millrace groups grant nurses ward-3 read,write");
  }

  @Override
  public void run(Arguments arguments, Session session) {
    switch (arguments.action()) {
      case "ls" ->
          session.list(
              session.call(AccountOperations.LIST_GROUPS).groups(),
              new Table("NAME", "MEMBERS", "RIGHTS"),
              group -> List.of(group.name(), members(group), rights(group)));
      case "attach" -> GrantArguments.attach(arguments.words(), true, session);
      case "detach" -> GrantArguments.detach(arguments.words(), true, session);
      case "rm" -> {
        String name = arguments.word(1);
        var _ = session.call(AccountOperations.REMOVE_GROUP, new Named(name));
        RemainingAccess.afterRemoval(session)
            .printResult(new JsonFields().with("removed", name), "removed group " + name);
      }
      default -> change(arguments.action(), arguments.words(), session);
    }
  }

  private static void change(String action, List<String> words, Session session) {
    Millrace millrace = session.millrace();
    String name = words.get(1);
    Group group =
        switch (action) {
          case "add" -> millrace.call(AccountOperations.ADD_GROUP, new Named(name));
          case "join" ->
              millrace.call(AccountOperations.ADD_MEMBER, new Membership(name, words.get(2)));
          case "leave" ->
              millrace.call(AccountOperations.REMOVE_MEMBER, new Membership(name, words.get(2)));
          case "grant" -> millrace.call(AccountOperations.GRANT_GROUP, GrantArguments.parse(words));
          default -> millrace.call(AccountOperations.REVOKE_GROUP, GrantArguments.parse(words));
        };
    String text =
        "group %s: members: %s; rights: %s".formatted(group.name(), members(group), rights(group));
    switch (action) {
      case "revoke" ->
          RemainingAccess.afterRevoking(GrantArguments.parse(words), group.members(), session)
              .printResult(JsonFields.of(group), text);
      case "leave" -> RemainingAccess.afterRemoval(session).printResult(JsonFields.of(group), text);
      default -> session.printResult(group, text);
    }
  }

  private static String members(Group group) {
    return group.members().isEmpty() ? "none" : String.join(",", group.members());
  }

  private static String rights(Group group) {
    return GrantArguments.describe(group.grants(), group.policies());
  }
}
