package dev.millrace.console.access;

import static dev.millrace.base.MillraceException.invalid;

import dev.millrace.client.access.Grant;
import dev.millrace.client.access.Right;
import dev.millrace.client.operation.AccountOperations;
import dev.millrace.client.operation.AccountOperations.Rights;
import dev.millrace.console.files.Folder;
import dev.millrace.console.files.NaturalNameOrder;
import dev.millrace.console.frame.ConsoleRequest;
import java.util.EnumSet;
import java.util.List;
import java.util.Set;
import java.util.stream.Stream;

/// A person or a group, with the permissions that were granted to it directly.
///
/// @param label the name for display, with a person's full name if it is known
/// @param accounts the person, or the members of the group
public record Grantee(
    boolean group, String name, String label, List<Grant> grants, List<String> accounts) {

  /// Returns all users followed by all groups, each sorted by name.
  static List<Grantee> all(ConsoleRequest request) {
    Stream<Grantee> people =
        NaturalNameOrder.sorted(
                request.call(AccountOperations.LIST_USERS).users(), AccountOperations.User::name)
            .stream()
            .map(it ->
                new Grantee(
                    false,
                    it.name(),
                    it.fullName().map(full -> full + " (" + it.name() + ")").orElse(it.name()),
                    it.grants(),
                    List.of(it.name())));
    Stream<Grantee> groups =
        NaturalNameOrder.sorted(
                request.call(AccountOperations.LIST_GROUPS).groups(), AccountOperations.Group::name)
            .stream()
            .map(it ->
                new Grantee(true, it.name(), it.name() + " (group)", it.grants(), it.members()));
    return Stream.concat(people, groups).toList();
  }

  static Grantee find(ConsoleRequest request, String id) {
    return all(request).stream()
        .filter(it -> it.id().equals(id))
        .findFirst()
        .orElseThrow(() -> invalid("Select a person or group that still exists"));
  }

  /// Identifies this grantee in forms. A person and a group can have the same name.
  public String id() {
    return (group ? "groups/" : "users/") + name;
  }

  /// The permissions on a folder, including those granted on the folders above it.
  public Set<Right> rightsOn(Folder folder) {
    return rights(grants.stream().filter(it -> folder.path().startsWith(path(it))));
  }

  /// Returns the permissions that were granted on exactly this folder, and aren't also inherited
  /// from a parent folder.
  public Set<Right> revocableRightsOn(Folder folder) {
    Set<Right> rights = rightsOn(folder);
    rights.removeAll(
        rights(
            grants.stream()
                .filter(
                    it -> folder.path().startsWith(path(it)) && !folder.path().equals(path(it)))));
    return rights;
  }

  /// Describes the permissions on a folder by the name of the matching preset, or else by listing
  /// them.
  public String describe(Folder folder) {
    Set<Right> rights = rightsOn(folder);
    String sharing = rights.contains(Right.SHARE) ? ", can share" : "";
    Set<Right> rightsExceptShare = rightsOn(folder);
    rightsExceptShare.remove(Right.SHARE);
    return Stream.of(Preset.values())
        .filter(it -> it.rights().equals(rightsExceptShare))
        .map(it -> it.label() + sharing)
        .findFirst()
        .orElse("Can " + Right.words(rights).replace(",", ", "));
  }

  void grant(ConsoleRequest request, Folder folder, Set<Right> rights) {
    var change = new Rights(name, folder.bucket(), folder.prefix(), rights);
    if (group) {
      request.call(AccountOperations.GRANT_GROUP, change);
    } else {
      request.call(AccountOperations.GRANT, change);
    }
  }

  /// Revokes permissions on a folder, and keeps those that were granted on its subfolders.
  void revoke(ConsoleRequest request, Folder folder, Set<Right> rights) {
    if (rights.isEmpty()) {
      return;
    }
    var change = new Rights(name, folder.bucket(), folder.prefix(), rights);
    if (group) {
      request.call(AccountOperations.REVOKE_GROUP, change);
    } else {
      request.call(AccountOperations.REVOKE, change);
    }
    // The operation also revokes the permissions on every subfolder, so grant those again.
    grants.stream()
        .filter(it -> path(it).startsWith(folder.path()) && !path(it).equals(folder.path()))
        .filter(it -> it.rights().stream().anyMatch(rights::contains))
        .forEach(it -> grant(request, Folder.parse(path(it)), it.rights()));
  }

  private static String path(Grant grant) {
    return grant.bucket() + "/" + grant.prefix();
  }

  private static Set<Right> rights(Stream<Grant> grants) {
    Set<Right> rights = EnumSet.noneOf(Right.class);
    grants.forEach(it -> rights.addAll(it.rights()));
    return rights;
  }
}
