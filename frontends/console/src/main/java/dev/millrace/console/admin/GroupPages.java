package dev.millrace.console.admin;

import dev.millrace.base.ErrorCode;
import dev.millrace.base.MillraceException;
import dev.millrace.base.Text;
import dev.millrace.client.operation.AccountOperations;
import dev.millrace.client.operation.AccountOperations.Group;
import dev.millrace.client.operation.AccountOperations.Membership;
import dev.millrace.client.operation.AccountOperations.Named;
import dev.millrace.client.operation.AccountOperations.User;
import dev.millrace.console.frame.ConsoleRequest;
import dev.millrace.console.frame.Routes;
import dev.millrace.console.frame.Url;
import java.util.List;
import java.util.Locale;

/// The pages and forms that create, show and remove a group of users, and change its members.
public final class GroupPages {
  private static final String PATH = PeoplePages.PATH + "/groups";

  /// The content of a group's page.
  ///
  /// @param others the accounts that are not members
  public record View(Group group, List<String> others) {}

  private GroupPages() {}

  public static void addTo(Routes routes) {
    String groupPath = PATH + "/{name}";
    routes.get(PeoplePages.PATH + "/new-group", request -> request.dialog("admin/new-group", ""));
    routes.post(PATH, GroupPages::add);
    routes.get(groupPath, GroupPages::show);
    routes.post(
        groupPath + "/members",
        request -> setMember(request, request.form().required("user"), true));
    routes.post(
        groupPath + "/members/{user}/remove",
        request -> setMember(request, request.path("user"), false));
    routes.get(groupPath + "/remove", GroupPages::askToRemove);
    routes.post(groupPath + "/remove", GroupPages::remove);
    GrantForms.addTo(
        routes, PATH + "/", AccountOperations.GRANT_GROUP, AccountOperations.REVOKE_GROUP);
  }

  public static String url(String name) {
    return PATH + "/" + Url.encode(name);
  }

  static List<Group> groups(ConsoleRequest request) {
    return request.call(AccountOperations.LIST_GROUPS).groups();
  }

  private static void show(ConsoleRequest request) {
    String name = request.path("name");
    Group group =
        groups(request).stream()
            .filter(it -> it.name().equals(name))
            .findFirst()
            .orElseThrow(() ->
                new MillraceException(
                    ErrorCode.NO_SUCH_RECORD,
                    "group '%s': no such group: choose one under People"
                        .formatted(Text.printable(name))));
    List<String> others =
        PeoplePages.users(request).stream()
            .map(User::name)
            .filter(it -> !group.members().contains(it))
            .toList();
    request.page("admin/group", new View(group, others));
  }

  private static void add(ConsoleRequest request) {
    String name = request.form().required("name").strip().toLowerCase(Locale.ROOT);
    request.call(AccountOperations.ADD_GROUP, new Named(name));
    request.done("Created the group " + name + ".", url(name));
  }

  private static void setMember(ConsoleRequest request, String user, boolean member) {
    String name = request.path("name");
    request.call(
        member ? AccountOperations.ADD_MEMBER : AccountOperations.REMOVE_MEMBER,
        new Membership(name, user));
    request.done(
        member ? "Added " + user + " to " + name + "." : "Removed " + user + " from " + name + ".",
        url(name));
  }

  private static void askToRemove(ConsoleRequest request) {
    String name = request.path("name");
    request.confirm(
        "Remove the group " + name + "?",
        "Members will lose the group’s permissions. Their accounts and files are kept.",
        "Remove group");
  }

  private static void remove(ConsoleRequest request) {
    request.call(AccountOperations.REMOVE_GROUP, new Named(request.path("name")));
    request.done("Removed the group " + request.path("name") + ".", PeoplePages.PATH);
  }
}
