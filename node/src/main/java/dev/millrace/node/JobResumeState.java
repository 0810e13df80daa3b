package dev.millrace.node;

import dev.millrace.base.MillraceException;
import dev.millrace.model.JobId;
import java.util.Collection;
import java.util.Map;
import java.util.TreeMap;

/// The state of a home's plug-ins and unfinished jobs that is kept between starts, so that
/// [UnfinishedJobs] can detect replaced plug-ins and crash loops. Pure and immutable. The text
/// format has three kinds of line:
///
/// ```
/// plugin NAME VERSION         the jar that provided an instruction
/// resumed JOB TASKS CRASHES   a job that was resumed when the node started
/// resting JOB TASKS CRASHES   a job that was unfinished at a clean shutdown
/// ```
///
/// TASKS is the number of the job's tasks that had finished and been recorded. CRASHES is the
/// number of times that the node has crashed since the last task was recorded.
///
/// Older versions wrote `resumed JOB TASKS`, without CRASHES, for a job that had survived one
/// crash. Other lines are ignored. If a line is lost, its job is merely treated as unknown.
record JobResumeState(Map<String, String> jars, Map<JobId, Entry> jobs) {
  static final JobResumeState EMPTY = new JobResumeState(Map.of(), Map.of());

  private static final String RESUMED = "resumed";
  private static final String RESTING = "resting";

  /// The saved state of one unfinished job.
  ///
  /// @param resting whether the node shut down cleanly while the job was unfinished
  /// @param tasks the number of finished tasks that were recorded
  /// @param crashes the number of crashes since the last task was recorded
  record Entry(boolean resting, int tasks, int crashes) {}

  JobResumeState {
    jars = Map.copyOf(jars);
    jobs = Map.copyOf(jobs);
  }

  static JobResumeState parse(String text) {
    Map<String, String> jars = new TreeMap<>();
    Map<JobId, Entry> jobs = new TreeMap<>();
    for (String line : text.split("\n", -1)) {
      String[] words = line.split(" ", -1);
      if (words.length == 3 && words[0].equals("plugin")) {
        jars.put(words[1], words[2]);
      } else if (words[0].equals(RESUMED) || words[0].equals(RESTING)) {
        parse(words, jobs);
      }
    }
    return new JobResumeState(jars, jobs);
  }

  private static void parse(String[] words, Map<JobId, Entry> jobs) {
    boolean resting = words[0].equals(RESTING);
    if (words.length < 3 || words.length > 4 || (resting && words.length == 3)) {
      return;
    }
    try {
      int crashes = words.length == 3 ? 1 : Integer.parseInt(words[3]);
      jobs.put(JobId.parse(words[1]), new Entry(resting, Integer.parseInt(words[2]), crashes));
    } catch (MillraceException | NumberFormatException _) {
      // Ignore the damaged line.
    }
  }

  String text() {
    StringBuilder text = new StringBuilder();
    new TreeMap<>(jars).forEach((name, version) -> line(text, "plugin", name, version));
    new TreeMap<>(jobs)
        .forEach((job, entry) ->
            line(text, entry.resting ? RESTING : RESUMED, job, entry.tasks, entry.crashes));
    return text.toString();
  }

  private static void line(StringBuilder text, String kind, Object... words) {
    text.append(kind);
    for (Object word : words) {
      text.append(' ').append(word);
    }
    text.append('\n');
  }

  JobResumeState withResumed(JobId job, int tasks, int crashes) {
    Map<JobId, Entry> more = new TreeMap<>(jobs);
    more.put(job, new Entry(false, tasks, crashes));
    return new JobResumeState(jars, more);
  }

  /// Returns the state to save at a clean shutdown, which has an entry for each of the unfinished
  /// jobs.
  JobResumeState afterNormalStop(Collection<JobId> unfinishedJobs) {
    Map<JobId, Entry> resting = new TreeMap<>();
    for (JobId job : unfinishedJobs) {
      Entry entry = jobs.getOrDefault(job, new Entry(true, 0, 0));
      resting.put(job, new Entry(true, entry.tasks, entry.crashes));
    }
    return new JobResumeState(jars, resting);
  }

  /// Returns whether an instruction (a program provided by a plug-in) came from a different jar at
  /// the previous start. An unknown jar counts as different.
  boolean hasJarChanged(String instruction, String version) {
    return !version.equals(jars.get(instruction));
  }

  /// Returns how often the node has crashed during a job since the job last recorded a task. A job
  /// without an entry counts as one crash: the previous node started it, and a clean shutdown would
  /// have written an entry.
  ///
  /// @param tasks the current number of recorded tasks
  int crashCount(JobId job, int tasks) {
    Entry entry = jobs.get(job);
    if (entry == null) {
      return 1;
    }
    // Progress since the entry was written resets the count. If the entry isn't from a clean
    // shutdown, the previous process crashed, which adds one.
    int before = tasks > entry.tasks ? 0 : entry.crashes;
    return entry.resting ? before : before + 1;
  }
}
