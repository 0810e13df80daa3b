package dev.millrace.cli.jobs;

import dev.millrace.base.MillraceException;
import dev.millrace.base.Waits;
import dev.millrace.cli.command.Session;
import dev.millrace.client.JobLogReader;
import dev.millrace.client.LogLine;
import dev.millrace.model.JobId;
import java.util.Optional;
import java.util.function.Consumer;

/// Copies a job's log to standard error while `run --logs` waits for the job.
final class LogEcho implements AutoCloseable {
  private final JobLogReader reader;
  private final JobId id;
  private final Session session;
  private final Thread thread;
  private volatile boolean closed;

  LogEcho(JobId id, Session session) {
    this.id = id;
    this.session = session;
    this.reader = new JobLogReader(session.jobs(), session.files(), id, Optional.empty());
    this.thread = Thread.ofPlatform().daemon().name("job-log").start(this::copy);
  }

  private void copy() {
    Consumer<LogLine> sink =
        line -> LogText.print(line, text -> Session.errorLine(session.terminal(), text));
    try {
      // After `close`, stop following a job that is still running. A job that has ended is followed
      // to the end of its log, because the tasks of a cancelled job may still print something.
      reader.follow(sink, () -> !closed || session.jobs().progress(id).job().state().ended());
      reader.read(sink);
    } catch (MillraceException e) {
      session.printNotice("--logs has stopped: " + e.getMessage());
    }
  }

  /// Prints the remaining lines.
  @Override
  public void close() {
    closed = true;
    Waits.uninterrupted(thread::join);
  }
}
