package dev.millrace.node;

import dev.millrace.base.ErrorCode;
import dev.millrace.base.MillraceException;
import dev.millrace.cli.command.Terminal;
import dev.millrace.client.access.Caller;
import dev.millrace.client.operation.AccountOperations.User;
import dev.millrace.home.StartVariables;
import dev.millrace.model.BucketName;
import dev.millrace.model.BucketSettings;
import dev.millrace.service.Service;

/// Makes what [StartVariables] ask for. A wrong value ends the start. A store that is full or not
/// yet upgraded starts without it, because only a running node can mend that.
record Provisioning(StartVariables wanted, Terminal terminal) {
  static Provisioning read(Terminal terminal) {
    return new Provisioning(StartVariables.read(terminal.surroundings()::variable), terminal);
  }

  /// Can be repeated.
  void apply(Service service) {
    wanted.root().ifPresent(key -> attempt(key.variables(), () -> setRoot(service, key)));
    if (!wanted.buckets().isEmpty()) {
      attempt(
          "MILLRACE_DEFAULT_BUCKETS",
          () -> wanted.buckets().forEach(name -> makeBucket(service, name)));
    }
  }

  private void setRoot(Service service, StartVariables.RootKey key) {
    User root = service.setRoot(key.accessKey(), key.secretKey());
    UpService.say(
        terminal,
        "The administrator '%s' has the S3 key from %s%s"
            .formatted(
                root.name(),
                key.variables(),
                root.active() ? "" : ", but is disabled: see 'millrace users enable'"));
  }

  private static void makeBucket(Service service, BucketName name) {
    try {
      var _ =
          service.as(Caller.HOME).files().objects().createBucket(name, BucketSettings.UNVERSIONED);
    } catch (MillraceException e) {
      if (e.code() != ErrorCode.BUCKET_EXISTS) {
        throw e;
      }
    }
  }

  private void attempt(String variables, Runnable step) {
    try {
      step.run();
    } catch (MillraceException e) {
      if (e.code() != ErrorCode.UNSUPPORTED && e.code().kind() != ErrorCode.Kind.EXHAUSTED) {
        throw new MillraceException(e.code(), variables + ": " + e.getMessage(), e);
      }
      UpService.say(terminal, variables + ": not applied at this start: " + e.getMessage());
    }
  }
}
