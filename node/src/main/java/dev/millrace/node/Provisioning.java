package dev.millrace.node;

import dev.millrace.base.ErrorCode;
import dev.millrace.base.MillraceException;
import dev.millrace.base.Text;
import dev.millrace.cli.command.Terminal;
import dev.millrace.client.Millrace;
import dev.millrace.client.access.Caller;
import dev.millrace.client.operation.AccessKeyOperations;
import dev.millrace.client.operation.AccessKeyOperations.AccessKey;
import dev.millrace.client.operation.AccountOperations.User;
import dev.millrace.client.operation.EventOperations;
import dev.millrace.client.operation.EventOperations.SetEventTarget;
import dev.millrace.client.operation.Operation;
import dev.millrace.facade.FrontendService;
import dev.millrace.home.DefaultBuckets;
import dev.millrace.home.FolderBuckets;
import dev.millrace.home.RootSecretFile;
import dev.millrace.home.StartVariables;
import dev.millrace.home.StartVariables.Origin;
import java.nio.file.Path;
import java.util.List;
import java.util.Set;
import java.util.stream.Collectors;

/// Creates the root key (an administrator's S3 access key), buckets and event targets that the
/// environment variables of `millrace up` request (see [StartVariables]). An invalid value aborts
/// startup. If the store is full or not yet upgraded, the node starts without the requested item,
/// because only a running node can fix those conditions.
record Provisioning(StartVariables requested, Terminal terminal) {
  static Provisioning read(Terminal terminal) {
    return new Provisioning(StartVariables.read(terminal.context().environment()), terminal);
  }

  /// Creates everything that the variables request. Idempotent.
  void apply(FrontendService service, Path home) {
    Millrace store = service.as(Caller.HOME);
    if (!requested.ignored().isEmpty()) {
      print(
          "Ignored: "
              + requested.ignored().stream()
                  .map(Text::printable)
                  .collect(Collectors.joining(", ")));
    }
    requested
        .root()
        .ifPresent(key ->
            attempt(
                key.variables(),
                () -> {
                  if (key.origin() == Origin.MINIO_DEFAULT) {
                    setGeneratedRoot(service, key, RootSecretFile.in(home));
                  } else {
                    setRoot(service, key);
                  }
                }));
    var buckets =
        new DefaultBuckets(
            store, service.s3(), requested.inPlaceOfMinio().isPresent(), this::print);
    requested
        .buckets()
        .forEach(it -> attempt("MILLRACE_DEFAULT_BUCKETS", () -> buckets.createIfMissing(it)));
    // Millrace can be started in place of MinIO, as `minio server FOLDER`. Each subfolder then
    // becomes a bucket. The S3 server looks for new subfolders again before it lists or removes
    // buckets, or reports one as missing.
    requested
        .inPlaceOfMinio()
        .ifPresent(folder -> {
          var folders = new FolderBuckets(folder, buckets);
          Runnable createBucketsForNewFolders =
              () -> attempt(folder.toString(), folders::createForNewFolders);
          createBucketsForNewFolders.run();
          service.s3FindsBucketsWith(createBucketsForNewFolders);
        });
    for (SetEventTarget webhook : requested.webhooks()) {
      attempt(
          "MINIO_NOTIFY_WEBHOOK_ENDPOINT",
          () ->
              print(
                  "Buckets can send their events to "
                      + store.call(EventOperations.SET_TARGET, webhook).arn()));
    }
  }

  /// Sets a root key with a generated secret. Nobody asked for it, so it is set only if the store
  /// is empty, already has it, or still has MinIO's publicly known default key.
  private void setGeneratedRoot(
      FrontendService service, StartVariables.RootKey known, RootSecretFile file) {
    String id = known.accessKey();
    String secret = file.readOrGenerate();
    if (!service.mayBecomeRoot(id, secret) && !service.mayBecomeRoot(id, known.secretKey())) {
      print(
          "MINIO_ROOT_USER is not set: the store keeps its existing keys, and no root key was added");
      return;
    }
    file.saveIfMissing(secret);
    setRoot(
        service, new StartVariables.RootKey(id, secret, file.path().toString(), known.origin()));
    print(
        "Its access key is '%s', and that file has its generated secret: to choose your own, set MINIO_ROOT_USER and MINIO_ROOT_PASSWORD"
            .formatted(id));
  }

  /// Sets the root key. Applications also use `MINIO_ACCESS_KEY`, so a key from that variable is
  /// set only if the store is empty or already has this root key (`mayBecomeRoot`), or if Millrace
  /// was started in place of `minio server`.
  private void setRoot(FrontendService service, StartVariables.RootKey key) {
    if (key.origin() == Origin.ACCESS_KEY
        && requested.inPlaceOfMinio().isEmpty()
        && !service.mayBecomeRoot(key.accessKey(), key.secretKey())) {
      print(
          "Ignored: %s, which may be an application's key: set MILLRACE_ROOT_USER and MILLRACE_ROOT_PASSWORD to create an administrator's key"
              .formatted(key.variables()));
      return;
    }
    List<AccessKey> before = keys(service);
    User root = service.setRoot(key.accessKey(), key.secretKey(), /* signsIn= */ true);
    reportRevokedKeys(before, keys(service));
    print(
        "The administrator '%s' has the S3 key from %s%s"
            .formatted(
                root.name(),
                key.variables(),
                root.active() ? "" : ", but is disabled: see 'millrace users enable'"));
    if (key.secretKey().equals(StartVariables.DEFAULT_KEY)) {
      print(
          "That secret is publicly known, and administrators can run programs on this machine: choose a different one");
    }
  }

  private static List<AccessKey> keys(FrontendService service) {
    return service.as(Caller.HOME).call(AccessKeyOperations.LIST_ALL, Operation.NONE).keys();
  }

  /// Prints which earlier keys were revoked and which still work, for each user who lost an access
  /// key when the root key changed.
  private void reportRevokedKeys(List<AccessKey> before, List<AccessKey> after) {
    Set<AccessKey> valid = Set.copyOf(after);
    Set<String> users =
        before.stream()
            .filter(it -> !valid.contains(it))
            .map(AccessKey::user)
            .collect(Collectors.toSet());
    for (AccessKey key : before) {
      if (users.contains(key.user())) {
        print(
            "The root key has changed, and the earlier key '%s' %s"
                .formatted(
                    key.accessKey(),
                    valid.contains(key)
                        ? "still works: see 'millrace users keys " + key.user() + "'"
                        : "has been revoked"));
      }
    }
  }

  private void print(String line) {
    UpService.printLine(terminal, line);
  }

  /// Runs one step. If it fails because the store isn't upgraded yet (UNSUPPORTED) or is full
  /// (EXHAUSTED), this only prints a message. Any other failure aborts startup.
  ///
  /// @param variables the variables or the folder that requested the step, for messages
  private void attempt(String variables, Runnable step) {
    try {
      step.run();
    } catch (MillraceException e) {
      if (e.code() != ErrorCode.UNSUPPORTED && e.code().kind() != ErrorCode.Kind.EXHAUSTED) {
        throw new MillraceException(e.code(), variables + ": " + e.getMessage(), e);
      }
      print(variables + ": not applied at this start: " + e.getMessage());
    }
  }
}
