package dev.millrace.service.accounts;

import dev.millrace.base.ErrorCode;
import dev.millrace.base.MillraceException;
import dev.millrace.base.Text;
import dev.millrace.client.access.Caller;
import dev.millrace.client.access.Right;
import dev.millrace.client.access.Role;
import dev.millrace.client.operation.AccountOperations;
import dev.millrace.client.operation.AccountOperations.AddUser;
import dev.millrace.client.operation.AccountOperations.ChangeUser;
import dev.millrace.client.operation.AccountOperations.Rights;
import dev.millrace.client.operation.AccountOperations.SetPassword;
import dev.millrace.client.operation.AccountOperations.User;
import dev.millrace.model.Bucket;
import dev.millrace.model.BucketName;
import dev.millrace.model.catalog.RecordChange;
import dev.millrace.service.records.Exports;
import dev.millrace.service.records.Handlers;
import dev.millrace.service.records.Records;
import dev.millrace.service.records.Row;
import java.util.ArrayList;
import java.util.EnumSet;
import java.util.List;
import java.util.Optional;
import java.util.function.UnaryOperator;

/// The operations with which administrators manage accounts.
final class Users {
  private final Accounts.Parts parts;
  private final Records records;
  private final Directory directory;
  private final Credentials credentials;

  Users(Accounts.Parts parts, Directory directory, Credentials credentials) {
    this.parts = parts;
    this.records = parts.records();
    this.directory = directory;
    this.credentials = credentials;
  }

  void addTo(Handlers handlers, Exports exports) {
    handlers.add(AccountOperations.LIST_USERS, (_, _) -> list());
    handlers.add(
        AccountOperations.ADD_USER, (caller, request) -> view(add(caller, request, List.of())));
    handlers.add(AccountOperations.CHANGE_USER, this::change);
    handlers.add(AccountOperations.SET_PASSWORD, this::setPassword);
    handlers.addAction(
        AccountOperations.REMOVE_USER, (caller, request) -> remove(caller, request.name()));
    handlers.add(AccountOperations.GRANT, this::grant);
    handlers.add(AccountOperations.REVOKE, this::revoke);
    exports.add("users", Account.KIND, User.class, row -> List.of(view(row.value())));
  }

  private AccountOperations.Users list() {
    List<StoredGroup> groups = directory.groups();
    return new AccountOperations.Users(
        directory.accounts().stream().map(it -> directory.view(it, groups)).toList());
  }

  /// Makes an account and its bucket. A bucket that exists already may hold the files of others, so
  /// the account gets no right on it.
  ///
  /// @param with further changes, which are committed together with the account
  Account add(Caller caller, AddUser request, List<RecordChange> with) {
    String name = Directory.checkedName("account", request.name());
    Account account =
        new Account(
            Text.hex(parts.random().nextLong()),
            name,
            request.role(),
            true,
            request.mayRunCommands(),
            request.password().map(parts.passwords()::hashOfAccount),
            List.of(),
            parts.clock().currentMillis(),
            Optional.empty());
    List<RecordChange> changes = new ArrayList<>(with);
    changes.add(Account.KIND.create(account.id(), account));
    changes.add(Account.Name.KIND.create(name, new Account.Name(account.id())));
    changes.add(parts.audit().entry(caller, "add-user", name + " " + request.role().word()));
    if (with.isEmpty() && request.role() == Role.ADMINISTRATOR) {
      changes.add(FirstRun.close());
    }
    try {
      records.change(changes);
    } catch (MillraceException e) {
      if (e.code() == ErrorCode.PRECONDITION_FAILED && directory.find(name).isPresent()) {
        throw new MillraceException(
            ErrorCode.RECORD_EXISTS,
            "account '" + name + "': it exists already: choose another name",
            e);
      }
      throw e;
    }
    return withOwnBucket(caller, account);
  }

  private Account withOwnBucket(Caller caller, Account account) {
    Bucket bucket;
    try {
      bucket = parts.createBucket().apply(new BucketName(account.name()));
    } catch (MillraceException e) {
      if (e.code() == ErrorCode.BUCKET_EXISTS) {
        return account;
      }
      throw new MillraceException(
          e.code(),
          "account '"
              + account.name()
              + "': it was made, but without its bucket: "
              + e.getMessage(),
          e);
    }
    return grantAll(caller, account.name(), bucket);
  }

  /// Gives an account all rights on a bucket that was just made for it.
  Account grantAll(Caller caller, String name, Bucket bucket) {
    var all = new Rights(name, bucket.name(), "", EnumSet.allOf(Right.class));
    return update(
        caller,
        name,
        "grant",
        StoredGrant.describe(all),
        it -> it.withGrants(StoredGrant.add(directory.inForce(it.grants()), bucket.id(), all)));
  }

  private User change(Caller caller, ChangeUser request) {
    if (request.role().equals(Optional.of(Role.USER)) || !request.enabled().orElse(true)) {
      refuseOwn(caller, request.name());
    }
    String subject =
        request.name()
            + request.role().map(role -> " role=" + role.word()).orElse("")
            + request.enabled().map(flag -> " enabled=" + flag).orElse("")
            + request.mayRunCommands().map(flag -> " commands=" + flag).orElse("");
    return view(
        update(
            caller,
            request.name(),
            "change-user",
            subject,
            it ->
                it.with(
                    request.role().orElse(it.role()),
                    request.enabled().orElse(it.enabled()),
                    request.mayRunCommands().orElse(it.mayRunCommands()))));
  }

  private User setPassword(Caller caller, SetPassword request) {
    Optional<String> hash = Optional.of(parts.passwords().hashOfAccount(request.password()));
    return view(
        update(
            caller, request.name(), "set-password", request.name(), it -> it.withPassword(hash)));
  }

  private User grant(Caller caller, Rights request) {
    long bucketId = directory.bucketId(request.bucket());
    return view(
        update(
            caller,
            request.name(),
            "grant",
            StoredGrant.describe(request),
            it ->
                it.withGrants(StoredGrant.add(directory.inForce(it.grants()), bucketId, request))));
  }

  private User revoke(Caller caller, Rights request) {
    var _ = directory.bucketId(request.bucket());
    return view(
        update(
            caller,
            request.name(),
            "revoke",
            StoredGrant.describe(request),
            it -> it.withGrants(StoredGrant.remove(directory.inForce(it.grants()), request))));
  }

  /// Changes an account. Its sessions end when it is disabled or gets another password, except the
  /// caller's own.
  Account update(
      Caller caller, String name, String action, String subject, UnaryOperator<Account> change) {
    return Records.retrying(() -> {
      Row<Account> row = directory.account(name);
      Account next = change.apply(row.value());
      List<RecordChange> changes = new ArrayList<>();
      changes.add(Account.KIND.replace(row, next));
      changes.add(parts.audit().entry(caller, action, subject));
      if (!next.enabled() || !next.passwordHash().equals(row.value().passwordHash())) {
        changes.addAll(credentials.endSessions(next, caller.credential()));
      }
      if (next.role() == Role.ADMINISTRATOR) {
        changes.add(FirstRun.close());
      }
      records.change(changes);
      return next;
    });
  }

  private void remove(Caller caller, String name) {
    refuseOwn(caller, name);
    var _ =
        Records.retrying(() -> {
          Row<Account> row = directory.account(name);
          List<RecordChange> changes = new ArrayList<>(credentials.endAll(row.value()));
          changes.addAll(AccessKeys.endAll(records, row.value()));
          changes.add(Withheld.KIND.delete(row.key()));
          changes.add(Account.KIND.delete(row));
          changes.add(Account.Name.KIND.delete(name));
          changes.add(parts.audit().entry(caller, "remove-user", name));
          records.change(changes);
          return row;
        });
  }

  /// Keeps the last administrator from locking everyone out of the console.
  private static void refuseOwn(Caller caller, String name) {
    if (caller.name().equals(name)) {
      throw new MillraceException(
          ErrorCode.INVALID_ARGUMENT,
          "account '" + name + "': you would lock yourself out: let another administrator do this");
    }
  }

  private User view(Account account) {
    return directory.view(account, directory.groups());
  }
}
