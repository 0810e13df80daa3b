package dev.millrace.service.audit;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import dev.millrace.base.Clock;
import dev.millrace.base.Id128;
import dev.millrace.base.IdSource;
import dev.millrace.base.MillraceException;
import dev.millrace.base.Text;
import dev.millrace.client.access.Caller;
import dev.millrace.client.operation.AuditOperations.AuditEntry;
import dev.millrace.model.catalog.RecordChange;
import dev.millrace.net.Periodic;
import dev.millrace.service.records.Kind;
import dev.millrace.service.records.Records;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.locks.ReentrantLock;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Writes the audit log. An entry is either committed together with the change that it reports
/// ([#entry]), or written with others within a second ([#record]). A process that is killed loses
/// the entries of its last second. Thread-safe.
public final class Audit implements AutoCloseable {
  private static final Logger LOG = LoggerFactory.getLogger(Audit.class);
  private static final Duration PAUSE = Duration.ofSeconds(1);

  /// Entries that wait while the catalog does not answer. Further ones are only counted.
  private static final int WAITING_ENTRIES = 50_000;

  /// Of the texts in one record. A character takes at most six bytes of JSON.
  private static final int BATCH_CHARS = 8_000;

  /// Of the field names, the time and the count of an entry, as characters of six bytes.
  private static final int ENTRY_CHARS = 16;

  private static final int COMMAND_BATCHES = 16;
  private static final int SUBJECT_CHARS = 2_200;

  /// Entries of about the same time, oldest first. The keys sort newest first.
  record Batch(List<AuditEntry> entries) {}

  static final Kind<Batch> BATCHES = new Kind<>("audit", Batch.class, Kind.Access.NONE);

  private record Event(String user, String address, String action, String subject) {}

  private record Seen(long firstMillis, int count) {}

  private final Records records;
  private final Clock clock;
  private final IdSource ids;
  private final ReentrantLock writing = new ReentrantLock();

  @GuardedBy("this")
  private final Map<Event, Seen> waiting = new LinkedHashMap<>();

  @GuardedBy("this")
  private @Nullable Periodic writer;

  @GuardedBy("this")
  private boolean closed;

  public Audit(Records records, Clock clock, IdSource ids) {
    this.records = records;
    this.clock = clock;
    this.ids = ids;
  }

  public static List<Kind<?>> kinds() {
    return List.of(BATCHES);
  }

  /// Notes what a caller did. It does not block, and does not fail.
  ///
  /// @param action in lower case with hyphens
  /// @param subject what it was done to; never a secret
  public synchronized void record(Caller caller, String action, String subject) {
    add(event(caller, action, subject), new Seen(clock.currentMillis(), 1));
    if (writer == null && !closed) {
      writer = new Periodic("audit", PAUSE, this::flush);
    }
  }

  /// The same as a change, to be committed together with the change that it reports.
  public RecordChange entry(Caller caller, String action, String subject) {
    return batch(
        List.of(entry(event(caller, action, subject), new Seen(clock.currentMillis(), 1))));
  }

  private static Event event(Caller caller, String action, String subject) {
    String shown =
        subject.length() > SUBJECT_CHARS ? Text.printable(subject, SUBJECT_CHARS / 6) : subject;
    return new Event(caller.name(), caller.address(), action, shown);
  }

  private static AuditEntry entry(Event event, Seen seen) {
    return new AuditEntry(
        seen.firstMillis, event.user, event.address, event.action, event.subject, seen.count);
  }

  private synchronized void add(Event event, Seen seen) {
    boolean fits = waiting.size() < WAITING_ENTRIES || waiting.containsKey(event);
    waiting.merge(
        fits ? event : new Event("", "", "entries-lost", "the catalog did not take them"),
        seen,
        (a, b) -> new Seen(Math.min(a.firstMillis, b.firstMillis), a.count + b.count));
  }

  /// Writes the entries that wait. Those that can't be written wait again.
  void flush() {
    writing.lock();
    try {
      Deque<AuditEntry> entries = take();
      while (!entries.isEmpty()) {
        write(entries);
      }
    } finally {
      writing.unlock();
    }
  }

  private synchronized Deque<AuditEntry> take() {
    Deque<AuditEntry> entries = new ArrayDeque<>();
    waiting.forEach((event, seen) -> entries.add(entry(event, seen)));
    waiting.clear();
    return entries;
  }

  /// Removes the entries of one command from `entries`, and writes them.
  private void write(Deque<AuditEntry> entries) {
    List<AuditEntry> taken = new ArrayList<>();
    List<RecordChange> batches = new ArrayList<>();
    while (!entries.isEmpty() && batches.size() < COMMAND_BATCHES) {
      int first = taken.size();
      for (int chars = 0; chars < BATCH_CHARS && !entries.isEmpty(); ) {
        AuditEntry next = entries.remove();
        taken.add(next);
        chars +=
            ENTRY_CHARS + next.user().length() + next.address().length() + next.subject().length();
      }
      batches.add(batch(taken.subList(first, taken.size())));
    }
    try {
      records.change(batches);
    } catch (MillraceException e) {
      taken.addAll(entries);
      entries.clear();
      for (AuditEntry it : taken) {
        add(
            new Event(it.user(), it.address(), it.action(), it.subject()),
            new Seen(it.timeMillis(), it.count()));
      }
      LOG.debug("event=audit-delayed entries={} reason=\"{}\"", taken.size(), e.getMessage());
    }
  }

  private RecordChange batch(List<AuditEntry> entries) {
    long newest = entries.stream().mapToLong(AuditEntry::timeMillis).max().orElseThrow();
    Id128 id = ids.timeOrdered();
    return BATCHES.put(
        keyOf(newest) + Text.hex(~id.high()) + Text.hex(~id.low()), new Batch(entries));
  }

  /// The beginning of the keys of batches whose newest entry has this time.
  static String keyOf(long millis) {
    return Text.hex(Long.MAX_VALUE - Math.max(0, millis));
  }

  @Override
  public void close() {
    Periodic running;
    synchronized (this) {
      closed = true;
      running = writer;
    }
    if (running != null) {
      running.close();
      flush();
    }
  }
}
