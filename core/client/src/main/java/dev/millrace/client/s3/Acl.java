package dev.millrace.client.s3;

import static java.nio.charset.StandardCharsets.UTF_8;

import dev.millrace.client.access.Caller;
import dev.millrace.client.operation.RecordJson;
import java.util.List;
import java.util.Optional;

/// The access control list of a bucket or a version. Its grants add to users' own permissions.
/// Ownership grants only permission to read the ACL, so an owner who loses their permissions also
/// loses access to the file.
public record Acl(Grantee owner, List<Entry> entries) {
  /// An account, or a group of callers.
  ///
  /// @param id the account id, which is never reused
  /// @param name the name that S3 clients see
  public record Grantee(String id, String name) {
    public static final Grantee EVERYONE =
        new Grantee("everyone", "http://acs.amazonaws.com/groups/global/AllUsers");
    public static final Grantee SIGNED_IN =
        new Grantee("signed-in", "http://acs.amazonaws.com/groups/global/AuthenticatedUsers");

    /// The placeholder owner of a bucket that was not created through S3.
    public static final Grantee NO_ACCOUNT = new Grantee("none", "millrace");

    public static Grantee of(Caller caller) {
      return caller.signedIn() ? new Grantee(caller.id(), caller.name()) : NO_ACCOUNT;
    }

    public boolean group() {
      return equals(EVERYONE) || equals(SIGNED_IN);
    }

    boolean includes(Caller caller) {
      return equals(EVERYONE)
          || (caller.signedIn() && (equals(SIGNED_IN) || id.equals(caller.id())));
    }
  }

  /// The ACL permissions, named as in the S3 protocol.
  public enum Permission {
    READ,
    WRITE,
    READ_ACP,
    WRITE_ACP,
    FULL_CONTROL
  }

  public record Entry(Grantee grantee, Permission permission) {}

  public Acl {
    entries = List.copyOf(entries);
  }

  /// Returns an ACL that gives the owner full control, and grants nothing to others.
  public static Acl ofOwner(Grantee owner) {
    return new Acl(owner, List.of(new Entry(owner, Permission.FULL_CONTROL)));
  }

  /// Parses the format of [#text]. Returns empty for the empty string, which versions without an
  /// ACL have.
  public static Optional<Acl> parse(String text) {
    return text.isEmpty()
        ? Optional.empty()
        : Optional.of(RecordJson.read(text.getBytes(UTF_8), Acl.class));
  }

  /// The form that is stored with a version.
  public String text() {
    return new String(RecordJson.bytes(this), UTF_8);
  }

  public boolean grantsToOthers() {
    return entries.stream().anyMatch(entry -> !entry.grantee.equals(owner));
  }

  public boolean grantsToGroup() {
    return entries.stream().anyMatch(entry -> entry.grantee.group());
  }

  /// Whether this ACL gives `caller` a permission. Grants to the owner are ignored: the owner may
  /// only read the ACL.
  ///
  /// @param groups whether grants to the groups `EVERYONE` and `SIGNED_IN` count. They don't in a
  ///   bucket that is set to ignore public ACLs, for example
  public boolean allows(Caller caller, Permission wanted, boolean groups) {
    return (wanted == Permission.READ_ACP && owner.includes(caller))
        || entries.stream()
            .filter(
                entry -> entry.permission == wanted || entry.permission == Permission.FULL_CONTROL)
            .map(Entry::grantee)
            .anyMatch(to -> !to.equals(owner) && to.includes(caller) && (groups || !to.group()));
  }
}
