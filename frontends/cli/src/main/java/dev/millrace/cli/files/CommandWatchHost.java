package dev.millrace.cli.files;

import dev.millrace.base.ErrorCode;
import dev.millrace.base.MillraceException;
import dev.millrace.cli.command.Session;
import dev.millrace.client.Files;
import dev.millrace.client.operation.Operation;
import dev.millrace.local.LocalFile;
import dev.millrace.local.PathNames;
import dev.millrace.local.StopSignal;
import dev.millrace.model.BucketName;
import dev.millrace.model.ObjectInfo;
import dev.millrace.model.ObjectKey;
import dev.millrace.sync.watch.Connection;
import dev.millrace.sync.watch.WatchHost;

/// Connects the watcher to the command's login and output.
final class CommandWatchHost implements WatchHost {
  private final Session session;
  private final boolean startedWithCluster;

  CommandWatchHost(Session session) {
    this.session = session;
    this.startedWithCluster = session.access().leadsToCluster(session.home());
  }

  /// Fails if the watcher started with a cluster and the user has since logged out of it.
  @Override
  public Connection connect() {
    if (startedWithCluster && !session.access().leadsToCluster(session.home())) {
      throw new MillraceException(
          ErrorCode.UNAUTHENTICATED, "sync: you have logged out: run 'millrace login' again");
    }
    Session attempt = session.newAttempt();
    return new Attempt(attempt, TransferReport.ofWatch(attempt));
  }

  @Override
  public boolean hasServer() {
    return session.access().hasServer(session.home());
  }

  @Override
  public StopSignal stop() {
    return session.stop();
  }

  @Override
  public void printNotice(String text) {
    session.printNotice(text);
  }

  @Override
  public boolean outputFailed() {
    return session.out().failure().isPresent();
  }

  private record Attempt(Session session, TransferReport report) implements Connection {
    @Override
    public Files files() {
      return session.files();
    }

    @Override
    public <Q extends Record, A extends Record> A call(Operation<Q, A> operation, Q request) {
      return session.call(operation, request);
    }

    @Override
    public StopSignal stop() {
      return session.stop();
    }

    @Override
    public void reportStored(LocalFile file, ObjectInfo version) {
      report.stored(PathNames.shown(file.path()), version);
    }

    @Override
    public void reportUpdated(LocalFile file, ObjectInfo version) {
      report.updated(file, version);
    }

    @Override
    public void reportRemoved(BucketName bucket, ObjectKey key) {
      report.removed(bucket, key);
    }

    @Override
    public void reportFailure(MillraceException error) {
      report.failed(error);
    }

    @Override
    public void close() {
      try (session) {
        report.close();
      }
    }
  }
}
