package dev.millrace.backup.files;

import dev.millrace.backup.restore.SnapshotFiles;
import dev.millrace.model.Job;
import dev.millrace.model.JobId;
import dev.millrace.model.JobState;
import dev.millrace.model.StoredVersion;
import dev.millrace.model.catalog.CatalogCommand;
import dev.millrace.model.catalog.CatalogQuery;
import dev.millrace.model.catalog.RecordChange;
import dev.millrace.model.catalog.SourceRecords;
import dev.millrace.model.catalog.StoredRecord;
import dev.millrace.net.Catalog;
import dev.millrace.records.Records;
import dev.millrace.records.UncheckedVersionLookup;
import dev.millrace.wire.FeatureFormat;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.Consumer;

/// When job results are restored from a backup, restores the expired records of the jobs that
/// produced them, and of the jobs that those depend on. Only these records identify a result's
/// inputs, which is needed to erase the result along with an input. Each instance is used once, by
/// one thread.
final class JobRestore {
  private final Catalog catalog;
  private final SnapshotFiles files;
  private final Set<JobId> pendingJobs = new HashSet<>();

  JobRestore(Catalog catalog, SnapshotFiles files) {
    this.catalog = catalog;
    this.files = files;
  }

  void addProducer(StoredVersion version) {
    version.stored().producer().ifPresent(pendingJobs::add);
  }

  /// Restores the job records. Call it after the file versions are committed, because those keep
  /// the records from expiring again. It scans the snapshot's job records once for each link in the
  /// longest chain of dependent jobs.
  void run(Consumer<String> notes) {
    Set<JobId> seen = new HashSet<>();
    long lost = 0;
    while (!pendingJobs.isEmpty()) {
      Set<JobId> missing = new HashSet<>(pendingJobs);
      pendingJobs.clear();
      missing.removeIf(id -> !seen.add(id) || existsAndQueueDependencies(id));
      if (!missing.isEmpty() && new Records(catalog).isFormatEnabled(FeatureFormat.RELEASE_05)) {
        files
            .generalRows()
            .forEach(row -> {
              row.record()
                  .filter(it ->
                      it.kind().equals(SourceRecords.OF_JOB)
                          && missing.contains(SourceRecords.jobOf(it.key())))
                  .ifPresent(this::restore);
              row.job().filter(job -> missing.remove(job.id())).ifPresent(this::restore);
            });
      }
      lost += missing.size();
    }
    if (lost > 0) {
      notes.accept(
          "the inputs of some results are unknown, so erasing an input won't find them: repeat this after 'millrace upgrade finish', or with an older snapshot");
    }
  }

  /// Returns whether a job's record exists, and queues the jobs that it depends on. An interrupted
  /// run may have restored a job without those.
  private boolean existsAndQueueDependencies(JobId id) {
    Optional<Job> job = new UncheckedVersionLookup(catalog).job(id);
    job.flatMap(Job::reusedFrom).ifPresent(pendingJobs::add);
    CatalogQuery.ListRecords.all(catalog::query, SourceRecords.OF_JOB, id + "/")
        .forEach(this::addProducers);
    return job.isPresent();
  }

  private void addProducers(StoredRecord sources) {
    SourceRecords.decode(sources.value()).forEach(it -> it.producer().ifPresent(pendingJobs::add));
  }

  private void restore(StoredRecord sources) {
    new Records(catalog).change(RecordChange.put(sources.kind(), sources.key(), sources.value()));
    addProducers(sources);
  }

  /// Restores a job record without its messages, which may quote an input that has since been
  /// erased. A job that hadn't succeeded when it was backed up is restored as cancelled.
  private void restore(Job job) {
    Job ended =
        job.state() == JobState.SUCCEEDED
            ? job
            : job.stopped(
                JobState.CANCELLED,
                job.createdMillis(),
                "job " + job.id() + ": it had not succeeded when it was backed up: run it again",
                List.of());
    catalog.execute(new CatalogCommand.RestoreJob(ended.withNotes(List.of()).withoutSessionKey()));
    job.reusedFrom().ifPresent(pendingJobs::add);
  }
}
