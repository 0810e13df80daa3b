package dev.millrace.service.accounts;

import dev.millrace.client.access.Role;
import dev.millrace.service.records.Kind;
import java.util.List;
import java.util.Optional;

/// An account as it is stored, under its id.
///
/// @param id 16 random hexadecimal digits
record Account(
    String id,
    String name,
    Role role,
    boolean enabled,
    boolean mayRunCommands,
    Optional<String> passwordHash,
    List<StoredGrant> grants,
    long createdMillis,
    Optional<Long> signedInMillis) {
  static final Kind<Account> KIND = new Kind<>("user", Account.class, Kind.Access.ACCOUNTS);

  /// The id of an account, under its name.
  record Name(String id) {
    static final Kind<Name> KIND = new Kind<>("user-name", Name.class, Kind.Access.ACCOUNTS);
  }

  Account with(Role newRole, boolean newEnabled, boolean commands) {
    return new Account(
        id,
        name,
        newRole,
        newEnabled,
        commands,
        passwordHash,
        grants,
        createdMillis,
        signedInMillis);
  }

  Account withPassword(Optional<String> hash) {
    return new Account(
        id, name, role, enabled, mayRunCommands, hash, grants, createdMillis, signedInMillis);
  }

  Account withGrants(List<StoredGrant> other) {
    return new Account(
        id,
        name,
        role,
        enabled,
        mayRunCommands,
        passwordHash,
        other,
        createdMillis,
        signedInMillis);
  }

  Account signedInAt(long millis) {
    return new Account(
        id,
        name,
        role,
        enabled,
        mayRunCommands,
        passwordHash,
        grants,
        createdMillis,
        Optional.of(millis));
  }
}
