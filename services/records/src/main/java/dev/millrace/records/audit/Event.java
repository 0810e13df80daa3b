package dev.millrace.records.audit;

import dev.millrace.base.Text;
import dev.millrace.model.JobId;
import dev.millrace.model.KeyScope;
import dev.millrace.model.ObjectRef;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.List;
import java.util.Optional;

/// An action to be audited. The fields correspond to those of an audit log entry.
///
/// @param action what was done, such as `download`
/// @param subject what it was done to, as text for the reader of the log. A subject longer than
///   `SUBJECT_CHARS` is cut to a sixth of that limit
/// @param sources the files that a copy, restore, move or job took its data from
/// @param target where that data went
/// @param job the job that was started, or that created the downloaded file
public record Event(
    String action,
    String subject,
    List<String> sources,
    Optional<String> target,
    Optional<JobId> job) {
  static final String DOWNLOAD = "download";
  static final String COPY = "copy";
  static final String MOVE = "move";
  static final String RUN = "run";

  /// The action of the extra entries that list a job's inputs when they don't fit into its first
  /// entry.
  static final String RUN_INPUTS = "run-inputs";

  private static final int SUBJECT_CHARS = 2_200;
  private static final int SOURCES_CHARS = 8_000;

  public Event {
    subject =
        subject.length() > SUBJECT_CHARS ? Text.printable(subject, SUBJECT_CHARS / 6) : subject;
    sources = List.copyOf(sources);
  }

  public static Event of(String action, String subject) {
    return new Event(action, subject, List.of(), Optional.empty(), Optional.empty());
  }

  /// Returns the event for reading a version's bytes.
  ///
  /// @param producer the job that created the version
  public static Event download(ObjectRef version, Optional<JobId> producer) {
    return new Event(DOWNLOAD, version.toString(), List.of(), Optional.empty(), producer);
  }

  public static Event copy(ObjectRef source, ObjectRef copy) {
    return new Event(
        COPY,
        source + " to " + copy,
        List.of(source.toString()),
        Optional.of(copy.toString()),
        Optional.empty());
  }

  /// Returns the event for restoring an earlier version, which creates the new version `created`.
  public static Event restore(ObjectRef earlier, ObjectRef created) {
    return new Event(
        "restore",
        earlier.toString(),
        List.of(earlier.toString()),
        Optional.of(created.toString()),
        Optional.empty());
  }

  /// Returns the event for starting to move a file or folder together with its version history.
  public static Event move(KeyScope from, KeyScope to) {
    return new Event(
        MOVE,
        from + " to " + to,
        List.of(from.toString()),
        Optional.of(to.toString()),
        Optional.empty());
  }

  /// Returns the events for starting a job. They list all its inputs, because the log outlives the
  /// job's record.
  ///
  /// @param output `BUCKET/KEY`
  public static List<Event> run(JobId job, String subject, List<ObjectRef> inputs, String output) {
    List<Event> events = new ArrayList<>();
    Iterator<ObjectRef> rest = inputs.iterator();
    do {
      List<String> sources = new ArrayList<>();
      for (int chars = 0; chars < SOURCES_CHARS && rest.hasNext(); ) {
        sources.add(rest.next().toString());
        chars += sources.getLast().length();
      }
      boolean first = events.isEmpty();
      events.add(
          new Event(
              first ? RUN : RUN_INPUTS,
              first ? subject : "job " + job,
              sources,
              Optional.of(output),
              Optional.of(job)));
    } while (rest.hasNext());
    return events;
  }

  /// The total length of the event's subject, target and sources.
  int chars() {
    int chars = subject.length() + target.orElse("").length();
    for (String source : sources) {
      chars += source.length();
    }
    return chars;
  }
}
