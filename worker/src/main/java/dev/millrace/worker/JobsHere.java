package dev.millrace.worker;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import dev.millrace.model.JobId;
import dev.millrace.model.task.JobProgram;
import dev.millrace.worker.executable.LocalPrograms;
import java.util.HashMap;
import java.util.Map;
import java.util.Objects;

/// The jobs of which this worker has tasks, each for as long as it has one. Thread-safe.
final class JobsHere {
  private static final class Entry {
    private final JobHere job;
    private int tasks;

    Entry(JobHere job) {
      this.job = job;
    }
  }

  private final LocalPrograms programs;

  @GuardedBy("this")
  private final Map<JobId, Entry> jobs = new HashMap<>();

  JobsHere(LocalPrograms programs) {
    this.programs = programs;
  }

  /// The job of a task that has come.
  synchronized JobHere enter(JobProgram program) {
    Entry entry =
        jobs.computeIfAbsent(program.job(), _ -> new Entry(new JobHere(program, programs)));
    entry.tasks++;
    return entry.job;
  }

  /// A task of the job has gone.
  synchronized void leave(JobId job) {
    Entry entry = Objects.requireNonNull(jobs.get(job));
    entry.tasks--;
    if (entry.tasks == 0) {
      jobs.remove(job);
    }
  }
}
