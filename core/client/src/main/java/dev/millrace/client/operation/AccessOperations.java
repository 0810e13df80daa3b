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

/// Who can reach which files, and the means to end that.
public final class AccessOperations {
  /// What gives access.
  public enum Basis {
    /// A policy or an ACL that is not limited to named accounts.
    PUBLIC,
    POLICY,
    ACL,
    LINK,
    GROUP,
    RIGHT,
    /// The role of an administrator.
    ROLE,
    CLIENT_KEY,
    VOLUNTEERS,
    BACKUP;

    /// The name in lower case.
    public String word() {
      return name().toLowerCase(Locale.ROOT).replace('_', ' ');
    }
  }

  /// One way in which someone can reach files.
  ///
  /// @param id for [#END]; absent when it is ended with the commands for accounts, clients,
  ///   volunteers or backups
  /// @param who the name of an account, or a description in parentheses
  /// @param place `BUCKET/KEY` or `BUCKET/PREFIX/`; empty for all buckets
  /// @param suspended why it lets no one in at present, although it may again
  /// @param policy the name of the policy of the account, or of one of its groups, that gives it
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

    /// Whether this matters after these accounts have lost rights: it lets one of them in, or it is
    /// a policy or an ACL, which one of them may have set.
    public boolean remainsAfter(List<String> accounts) {
      return suspended.isEmpty()
          && (accounts.contains(who)
              || by == Basis.PUBLIC
              || by == Basis.POLICY
              || by == Basis.ACL);
    }
  }

  /// The entries, in the order of [Basis].
  ///
  /// @param denials the statements of policies that may take some of this away again
  public record AccessReport(List<AccessEntry> entries, List<String> denials) {}

  /// Selects entries.
  ///
  /// @param place `BUCKET`, `BUCKET/PREFIX/` or `BUCKET/KEY`; absent for all buckets
  /// @param user only what lets this account in, and its links
  /// @param onlyS3 only policies and ACLs, which stay when their maker loses rights or is removed
  public record ListAccess(Optional<String> place, Optional<String> user, boolean onlyS3) {}

  /// Names an entry of the report about a place. The ACLs of files end only at that place.
  public record EndAccess(String place, String id) {}

  /// What is withheld.
  ///
  /// @param fromUser in addition, from the account that the request has named
  public record Withheld(Set<Capability> fromAll, Set<Capability> fromUser) {}

  /// A change to what is withheld from an account, or from all when `user` is absent. What both
  /// sets name is withheld.
  public record Withhold(Optional<String> user, Set<Capability> withhold, Set<Capability> allow) {}

  /// What was done after a theft.
  ///
  /// @param ended the number of records, by their kind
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

  static final List<Operation<?, ?>> ALL =
      List.of(LIST, LIST_PUBLIC, END, WITHHELD, WITHHOLD, END_CREDENTIALS);

  private AccessOperations() {}
}
