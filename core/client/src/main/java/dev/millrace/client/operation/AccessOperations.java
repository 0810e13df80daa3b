package dev.millrace.client.operation;

import static dev.millrace.client.access.Permission.ADMINISTRATOR;

import dev.millrace.client.access.Capability;
import dev.millrace.client.access.Right;
import dev.millrace.client.operation.AccountOperations.OfUser;
import dev.millrace.client.operation.Operation.None;
import java.util.Collections;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;

/// Declares the HTTP API operations with which administrators see who can access which files, and
/// revoke that access. In the names below, *end* means revoke, *withhold* means deny, and a *right*
/// is a permission.
public final class AccessOperations {
  /// The mechanism that grants access.
  public enum Basis {
    /// A bucket policy or an ACL that is not limited to named accounts.
    PUBLIC,
    /// A bucket policy that names the account.
    POLICY,
    /// An S3 access control list that names the account.
    ACL,
    /// A share link.
    LINK,
    /// A permission granted to one of the account's groups.
    GROUP,
    /// A permission granted to the account itself, or by a policy attached to the account.
    RIGHT,
    /// The account has the administrator role.
    ROLE,
    /// The credential of a program that connects through Millrace's ZeroMQ protocol.
    CLIENT_KEY,
    /// PCs that contribute spare CPU time. They receive the input data of the jobs that use them.
    VOLUNTEERS,
    /// Backup snapshots, which anyone with the recovery key can read.
    BACKUP;

    /// Returns the name in lower case, with spaces instead of underscores.
    public String word() {
      return name().toLowerCase(Locale.ROOT).replace('_', ' ');
    }
  }

  /// One way in which someone can access files.
  ///
  /// @param id the id to pass to [#END] to revoke this access. It is absent if the access must be
  ///   revoked through the commands for accounts, clients, volunteers or backups
  /// @param who an account name, or a description such as `(whoever has the link)`
  /// @param by the mechanism that grants the access
  /// @param place `BUCKET/KEY` or `BUCKET/PREFIX/`; empty for all buckets
  /// @param detail a short explanation for display, such as `member of nurses`
  /// @param suspended why the entry currently grants no access, although it may again later
  /// @param policy the name of the account or group policy that grants the access
  public record AccessEntry(
      Optional<String> id,
      String who,
      Basis by,
      Set<Right> rights,
      String place,
      String detail,
      Optional<String> suspended,
      Optional<String> policy) {
    public AccessEntry(
        Optional<String> id,
        String who,
        Basis by,
        Set<Right> rights,
        String place,
        String detail,
        Optional<String> suspended) {
      this(id, who, by, rights, place, detail, suspended, Optional.empty());
    }

    public AccessEntry {
      rights = Collections.unmodifiableSet(new TreeSet<>(rights));
    }

    /// Whether to warn an administrator about this entry, after they have revoked the permissions
    /// of `accounts`. That is the case if the entry isn't suspended, and either of these is true:
    ///
    /// - It still gives one of those accounts access.
    /// - It is a bucket policy or an ACL. One of those accounts may have set it up, and it stays in
    ///   effect although its creator has lost access.
    public boolean remainsAfter(List<String> accounts) {
      return suspended.isEmpty()
          && (accounts.contains(who)
              || by == Basis.PUBLIC
              || by == Basis.POLICY
              || by == Basis.ACL);
    }
  }

  /// The access entries, in the order of [Basis].
  ///
  /// @param denials policy statements that may override some of this access
  public record AccessReport(List<AccessEntry> entries, List<String> denials) {}

  /// Selects access entries.
  ///
  /// @param place `BUCKET`, `BUCKET/PREFIX/` or `BUCKET/KEY`; absent for all buckets
  /// @param user selects only this account's access and links
  /// @param onlyS3 selects only S3 bucket policies and ACLs. These stay in effect when their
  ///   creator loses permissions or is removed
  public record ListAccess(Optional<String> place, Optional<String> user, boolean onlyS3) {}

  /// A request to revoke the access that one entry grants.
  ///
  /// @param place the bucket, folder or file for which the entry was listed. It is needed because a
  ///   grantee's ACLs on all files of a bucket share one id. Only those within `place` are revoked
  /// @param id the entry's [AccessEntry#id]
  public record EndAccess(String place, String id) {}

  /// The capabilities, such as creating buckets or granting public access, that are denied to
  /// accounts.
  ///
  /// @param fromAll the capabilities that are denied to all accounts
  /// @param fromUser the capabilities that are additionally denied to the account in the request
  /// @param ownBucketsOnly whether that account may destroy versions only in its own buckets
  public record Withheld(
      Set<Capability> fromAll, Set<Capability> fromUser, Optional<Boolean> ownBucketsOnly) {}

  /// Changes the capabilities that are withheld from an account, or from all accounts if `user` is
  /// absent. Those in `withhold` are denied, and those in `allow` are no longer denied. If a
  /// capability is in both sets, it is denied.
  ///
  /// Allowing `PUBLIC` or `DESTROY` for all accounts only lifts a ban. It doesn't grant an account
  /// more than its default, which takes a request for that account.
  ///
  /// @param ownBucketsOnly whether `DESTROY` in `allow` applies only to the account's own buckets
  public record Withhold(
      Optional<String> user,
      Set<Capability> withhold,
      Set<Capability> allow,
      Optional<Boolean> ownBucketsOnly) {
    public Withhold(Optional<String> user, Set<Capability> withhold, Set<Capability> allow) {
      this(user, withhold, allow, Optional.empty());
    }
  }

  /// The result of [#END_CREDENTIALS], which is used when credentials may have been stolen.
  ///
  /// @param masterKeyNumber the number of the new master key
  /// @param rewrapped the number of keys that were re-encrypted with the new master key
  /// @param ended the number of revoked credentials of each kind
  public record EndedCredentials(int masterKeyNumber, long rewrapped, Map<String, Long> ended) {}

  public static final Operation<ListAccess, AccessReport> LIST =
      Operation.of(
          "list-access",
          "GET /access",
          ADMINISTRATOR,
          ListAccess.class,
          AccessReport.class,
          "Lists who can read, write or delete, and why");
  public static final Operation<None, AccessReport> LIST_PUBLIC =
      Operation.of(
          "list-public",
          "GET /access/public",
          ADMINISTRATOR,
          None.class,
          AccessReport.class,
          "Lists what is publicly accessible. In a large store, the response may be a few minutes out of date");
  public static final Operation<EndAccess, AccessEntry> END =
      Operation.of(
          "end-access",
          "POST /access/end",
          ADMINISTRATOR,
          EndAccess.class,
          AccessEntry.class,
          "Revokes the access granted by a policy, ACL or link");
  public static final Operation<OfUser, Withheld> WITHHELD =
      Operation.of(
          "get-withheld",
          "GET /access/withheld",
          ADMINISTRATOR,
          OfUser.class,
          Withheld.class,
          "Shows which abilities are denied to all accounts and to the given account");
  public static final Operation<Withhold, Withheld> WITHHOLD =
      Operation.of(
          "withhold",
          "POST /access/withheld",
          ADMINISTRATOR,
          Withhold.class,
          Withheld.class,
          "Denies or allows bucket creation, bucket ownership and public access");
  public static final Operation<None, EndedCredentials> END_CREDENTIALS =
      Operation.of(
          "end-credentials",
          "POST /access/end-credentials",
          ADMINISTRATOR,
          None.class,
          EndedCredentials.class,
          "Rotates the master key, and revokes all sessions, tokens, access keys and links");

  private AccessOperations() {}
}
