package dev.millrace.model.catalog;

import dev.millrace.base.Check;
import dev.millrace.base.ErrorInfo;
import dev.millrace.base.Limits;
import dev.millrace.model.AnswerParts;
import dev.millrace.model.Bucket;
import dev.millrace.model.BucketName;
import dev.millrace.model.ChunkId;
import dev.millrace.model.Content;
import dev.millrace.model.DeleteMarker;
import dev.millrace.model.Extent;
import dev.millrace.model.FileAttributes;
import dev.millrace.model.Job;
import dev.millrace.model.JobId;
import dev.millrace.model.JobOwner;
import dev.millrace.model.JobSpec;
import dev.millrace.model.JobState;
import dev.millrace.model.Manifest;
import dev.millrace.model.Missing;
import dev.millrace.model.NodeId;
import dev.millrace.model.ObjectKey;
import dev.millrace.model.ObjectRef;
import dev.millrace.model.Provenance;
import dev.millrace.model.Sha256;
import dev.millrace.model.Shortfall;
import dev.millrace.model.StoragePolicy;
import dev.millrace.model.Stored;
import dev.millrace.model.StoredVersion;
import dev.millrace.model.TaskFailure;
import dev.millrace.model.TaskResult;
import dev.millrace.model.VersionId;
import dev.millrace.model.Volume;
import dev.millrace.model.VolumeId;
import dev.millrace.model.VolunteerWork;
import dev.millrace.model.WrappedKey;
import dev.millrace.model.cluster.Lease;
import dev.millrace.model.task.JobHistory;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;

/// A change to the catalog. The command contains all identifiers and random values, and the leader
/// adds the time. It is executed completely or not at all. See decision 3.
///
/// @param <R> the type of its result
@SuppressWarnings("InlineMeSuggester") // the deprecated constructors stay for good
public sealed interface CatalogCommand<R>
    permits ObjectCommand,
        IfReplaceable,
        PublishStep,
        CatalogCommand.CreateBucket,
        CatalogCommand.SetLease,
        CatalogCommand.Fenced,
        CatalogCommand.ChangeRecords,
        CatalogCommand.WithRecords,
        CatalogCommand.IfCurrent,
        CatalogCommand.SetBucketPolicy,
        CatalogCommand.DeleteBucket,
        CatalogCommand.CommitVersion,
        CatalogCommand.AddDeleteMarker,
        CatalogCommand.DestroyVersion,
        CatalogCommand.CopyVersion,
        CatalogCommand.CreateVolume,
        CatalogCommand.ChangeVolume,
        CatalogCommand.SealVolume,
        CatalogCommand.ForgetChunks,
        CatalogCommand.CondemnChunks,
        CatalogCommand.RewrapKeys,
        CatalogCommand.ReplaceChunks,
        CatalogCommand.AcceptJob,
        CatalogCommand.ReuseResult,
        CatalogCommand.RecordTasks,
        CatalogCommand.PublishJob,
        CatalogCommand.PublishFiles,
        CatalogCommand.ReplaceOutputs,
        CatalogCommand.EndJob,
        CatalogCommand.RetryJob,
        CatalogCommand.ForgetJob,
        CatalogCommand.RedactJob,
        CatalogCommand.RestoreJob,
        CatalogCommand.IndexJobs,
        CatalogCommand.CountUsage,
        CatalogCommand.ImportVersion,
        CatalogCommand.Touch,
        CatalogCommand.RequireFormat,
        CatalogCommand.SetRegistry {
  /// Marks a command or query that returns nothing.
  enum Done {
    DONE
  }

  /// Creates a bucket. Fails with BUCKET_EXISTS when the name is taken.
  record CreateBucket(BucketName name, StoragePolicy policy) implements CatalogCommand<Bucket> {}

  /// Records who holds a lease. Does nothing when the catalog has it with this epoch or a greater
  /// one.
  record SetLease(Lease lease) implements CatalogCommand<Done> {}

  /// A command of the primary balancer. Fails with STALE_EPOCH unless the lease [Lease#BALANCER]
  /// has this epoch. The catalog counts these refusals. No other command can contain this one.
  record Fenced<R>(long epoch, CatalogCommand<R> command) implements CatalogCommand<R> {
    public Fenced {
      Check.that(epoch > 0 && !(command instanceof Fenced), "fence of epoch %d", epoch);
    }
  }

  /// Changes general records: all of them or none. Fails with PRECONDITION_FAILED when a record has
  /// another revision than the expected one. The conditions are about the records before the
  /// command. Of two changes of one record, the later one counts. Fails with TOO_LARGE above the
  /// limits of [RecordChange].
  record ChangeRecords(List<RecordChange> changes) implements CatalogCommand<Done> {
    public ChangeRecords {
      changes = RecordChange.ofCommand(changes);
    }
  }

  /// Does [ChangeRecords] and another command: both or neither. The records are checked first. Put
  /// [Fenced] around this command, and [IfCurrent] inside it.
  record WithRecords<R>(List<RecordChange> changes, CatalogCommand<R> command)
      implements CatalogCommand<R> {
    public WithRecords {
      changes = RecordChange.ofCommand(changes);
      Check.that(
          !(command instanceof Fenced
              || command instanceof WithRecords
              || command instanceof ChangeRecords),
          "records with %s",
          command.getClass());
    }
  }

  /// Executes a command only when the newest version or delete marker of a key is the expected one.
  /// Fails with INPUT_CHANGED otherwise, or with NO_SUCH_BUCKET.
  ///
  /// @param current absent when the key must have no version and no delete marker
  record IfCurrent<R>(
      BucketName bucket, ObjectKey key, Optional<VersionId> current, CatalogCommand<R> command)
      implements CatalogCommand<R> {
    public IfCurrent {
      Check.that(
          !(command instanceof Fenced || command instanceof WithRecords),
          "condition around %s",
          command.getClass());
    }

    /// Fails with INPUT_CHANGED unless `newest` is the expected version.
    public void require(Optional<VersionId> newest) {
      if (!newest.equals(current)) {
        throw Missing.changed(bucket, key);
      }
    }
  }

  /// Changes a bucket's policy. In a cluster, the copies of its stored versions follow in the
  /// background. Fails with NO_SUCH_BUCKET.
  record SetBucketPolicy(BucketName name, StoragePolicy policy, boolean fullWrites)
      implements CatalogCommand<Bucket> {}

  /// Removes an empty bucket. Fails with NO_SUCH_BUCKET; with BUCKET_NOT_EMPTY while it has any
  /// version, delete marker or upload.
  record DeleteBucket(BucketName name) implements CatalogCommand<Done> {}

  /// Makes a version visible as the current version of its key, and counts its chunks. When the
  /// same command (with the same version id) is executed again, it returns the existing version.
  /// Fails with NO_SUCH_BUCKET, PRECONDITION_FAILED or CHUNK_GONE.
  record CommitVersion(
      BucketName bucket, ObjectKey key, VersionId id, Stored stored, Precondition precondition)
      implements CatalogCommand<StoredVersion> {}

  /// Adds a delete marker. Fails with NO_SUCH_BUCKET. Also works for a key that never existed, as
  /// in S3. In an unversioned bucket it removes the version instead, and the marker that it returns
  /// is not stored.
  record AddDeleteMarker(BucketName bucket, ObjectKey key, VersionId id)
      implements CatalogCommand<DeleteMarker> {}

  /// Removes one version or delete marker for good. Chunks that no version names any more become
  /// garbage. Fails with NO_SUCH_BUCKET, NO_SUCH_VERSION or OBJECT_LOCKED.
  record DestroyVersion(BucketName bucket, ObjectKey key, VersionId id)
      implements CatalogCommand<Done> {}

  /// Creates a version with the bytes of another one, by reference. Fails with NO_SUCH_BUCKET,
  /// NO_SUCH_KEY, NO_SUCH_VERSION (also when the source is a delete marker).
  ///
  /// @param file the file attributes of the new version; absent to copy those of the source
  /// @param shortfall of its chunks under the policy of `bucket`; replaces that of the source
  record CopyVersion(
      ObjectRef source,
      BucketName bucket,
      ObjectKey key,
      VersionId id,
      Optional<FileAttributes> file,
      Optional<Shortfall> shortfall)
      implements CatalogCommand<StoredVersion> {

    /// What the new version has, given what the source has.
    public Stored applyTo(Stored from) {
      Content content =
          from.content() instanceof Content.Chunked chunked
              ? new Content.Chunked(
                  new Manifest(chunked.manifest().extents(), shortfall, OptionalLong.empty()))
              : from.content();
      return from.with(content).with(file.orElse(from.file())).with(from.details().ofCopy());
    }

    /// @deprecated Use the canonical constructor.
    @Deprecated(since = "0.6.0")
    public CopyVersion(
        ObjectRef source,
        BucketName bucket,
        ObjectKey key,
        VersionId id,
        Optional<FileAttributes> file) {
      this(source, bucket, key, id, file, Optional.empty());
    }
  }

  /// Adds an open volume to the map.
  record CreateVolume(StoragePolicy policy, List<NodeId> members)
      implements CatalogCommand<Volume> {}

  /// Replaces the row of a volume. Fails with PRECONDITION_FAILED unless the epoch of `next` is one
  /// more than the present one: of two changes that follow from the same row, only one is made.
  record ChangeVolume(Volume next) implements CatalogCommand<Done> {}

  /// Seals a volume, which then accepts no more writes.
  record SealVolume(VolumeId id) implements CatalogCommand<Done> {}

  /// Removes chunks from the garbage list after their bytes were freed. At most 1,000.
  record ForgetChunks(List<ChunkId> chunks) implements CatalogCommand<Done> {
    public ForgetChunks {
      chunks = List.copyOf(chunks);
      Check.that(chunks.size() <= Limits.PAGE_ENTRIES, "%d chunks", chunks.size());
    }
  }

  /// Condemns chunks that nothing names: from now on every command that names one is refused, so
  /// their bytes can be deleted although a writer may still be at work. At most 1,000. The catalog
  /// remembers them for [#CONDEMNED_DAYS]; condemning a chunk again begins that time again. Returns
  /// those that are condemned now; one that a version or a job names, or that is listed as garbage,
  /// is passed over.
  record CondemnChunks(List<ChunkId> chunks) implements CatalogCommand<Set<ChunkId>> {
    /// A writer that began before a mark that was dropped is refused, too.
    public static final int CONDEMNED_DAYS = 30;

    public CondemnChunks {
      chunks = List.copyOf(chunks);
      Check.that(chunks.size() <= Limits.PAGE_ENTRIES, "%d chunks", chunks.size());
    }
  }

  /// Replaces wrapped keys after a rotation of the master key. A row whose key is no longer
  /// `expected` is skipped. At most 1,000 rows. Returns how many were replaced.
  record RewrapKeys(List<Rewrap> rows) implements CatalogCommand<Integer> {
    public RewrapKeys {
      rows = List.copyOf(rows);
      Check.that(rows.size() <= Limits.PAGE_ENTRIES, "%d rows", rows.size());
    }
  }

  record Rewrap(ObjectRef version, WrappedKey expected, WrappedKey replacement) {}

  /// Makes versions name other chunks, which hold the same plaintext under the same data key.
  /// Chunks that nothing names any more become garbage. A version that is gone, or names none of
  /// the chunks, is skipped. At most 1,000 versions and chunks. Fails with CHUNK_GONE.
  ///
  /// @param replacements one extent for each of `chunks`, of the same length
  record ReplaceChunks(List<ObjectRef> versions, List<ChunkId> chunks, Manifest replacements)
      implements CatalogCommand<Done> {
    public ReplaceChunks {
      versions = List.copyOf(versions);
      chunks = List.copyOf(chunks);
      Check.that(
          Math.max(versions.size(), chunks.size()) <= Limits.PAGE_ENTRIES
              && chunks.size() == replacements.extents().size(),
          "%d versions, %d chunks and %d replacements",
          versions.size(),
          chunks.size(),
          replacements.extents().size());
    }

    /// What a version is afterwards.
    public StoredVersion applyTo(StoredVersion version) {
      if (!(version.stored().content() instanceof Content.Chunked(Manifest old))) {
        return version;
      }
      List<Extent> extents = old.extents().stream().map(this::applyTo).toList();
      Content content =
          new Content.Chunked(new Manifest(extents, old.shortfall(), old.leasedMillis()));
      return version.with(version.stored().with(content));
    }

    private Extent applyTo(Extent extent) {
      int index = chunks.indexOf(extent.chunk());
      return index >= 0 && replacements.extents().get(index).lengthBytes() == extent.lengthBytes()
          ? replacements.extents().get(index)
          : extent;
    }
  }

  /// Accepts a job. Fails with NO_SUCH_BUCKET, NO_SUCH_VERSION when an input or the output's bucket
  /// does not exist. Counts the inputs' chunks until the job ends, so that they stay readable. When
  /// the answer that it wants to reuse is gone, the job is still accepted, and its provenance says
  /// that nothing was reused.
  record AcceptJob(
      JobId id,
      JobSpec spec,
      WrappedKey sessionKey,
      Optional<Provenance> provenance,
      Optional<TakeOver> takeOver)
      implements CatalogCommand<Job> {

    /// @deprecated Use the canonical constructor.
    @Deprecated(since = "0.6.0")
    public AcceptJob(
        JobId id, JobSpec spec, WrappedKey sessionKey, Optional<Provenance> provenance) {
      this(id, spec, sessionKey, provenance, Optional.empty());
    }

    /// @deprecated Use the canonical constructor.
    @Deprecated(since = "0.6.0")
    public AcceptJob(JobId id, JobSpec spec, WrappedKey sessionKey) {
      this(id, spec, sessionKey, Optional.empty());
    }
  }

  /// Results of an earlier job, whose tasks need not run again.
  ///
  /// @param answer the version whose chunks the results name. Its data key becomes the session key
  /// @param results in the form in which the new job's own tasks would return them
  record TakeOver(ObjectRef answer, List<TaskResult> results) {
    public TakeOver {
      results = List.copyOf(results);
    }
  }

  /// Creates a job from the answer that is recorded under a key. The job has SUCCEEDED at once. Its
  /// answer is a new version with the same bytes, by reference, or a new version of each file. Does
  /// nothing when no answer is recorded, or when a version of it was destroyed. When the command is
  /// executed again, it returns the same job. Fails with NO_SUCH_BUCKET; with INVALID_KEY for a
  /// file whose key would be too long.
  ///
  /// @param id of the new job
  /// @param versionId of its answer; those of files follow from it (`JobVersions.ofGivenFile`)
  /// @param key of its answer. For files this is the prefix of their keys, without the `/` after it
  /// @param owner of the new job
  record ReuseResult(
      Sha256 result,
      JobId id,
      VersionId versionId,
      BucketName bucket,
      ObjectKey key,
      Optional<JobOwner> owner)
      implements CatalogCommand<Optional<Job>> {

    /// @deprecated Use the canonical constructor.
    @Deprecated(since = "0.6.0")
    public ReuseResult(
        Sha256 result, JobId id, VersionId versionId, BucketName bucket, ObjectKey key) {
      this(result, id, versionId, bucket, key, Optional.empty());
    }
  }

  /// Records finished tasks, so that another balancer can continue, and counts their chunks. A task
  /// that is already recorded is not replaced, and the chunks of its second result become garbage.
  /// Fails with NO_SUCH_JOB.
  ///
  /// @param history replaces the job's sums, and its attempts with the same indexes, unless the job
  ///   has ended. The commands that end a job carry the last such change
  /// @param replacing whether results do take the place of recorded ones, whose outputs were lost.
  ///   Then the chunks of those become garbage
  record RecordTasks(JobId id, List<TaskResult> results, JobHistory history, boolean replacing)
      implements CatalogCommand<Done> {
    public RecordTasks {
      results = List.copyOf(results);
    }

    /// @deprecated Use the canonical constructor.
    @Deprecated(since = "0.6.0")
    public RecordTasks(JobId id, List<TaskResult> results, JobHistory history) {
      this(id, results, history, false);
    }

    /// @deprecated Use the canonical constructor.
    @Deprecated(since = "0.6.0")
    public RecordTasks(JobId id, List<TaskResult> results) {
      this(id, results, JobHistory.NONE);
    }
  }

  /// Publishes a job's answer as a version and ends the job as SUCCEEDED, in one step. The task
  /// results are deleted, and their chunks become garbage unless the answer names them. Fails with
  /// NO_SUCH_JOB; with CANCELLED when the job has ended without an answer; with PRECONDITION_FAILED
  /// after [PublishFiles], or if the job's overwrite policy protects the current file. When the
  /// command is executed again, it returns the same version. If the job was accepted with the key
  /// of a result, the answer is recorded under this key for [ReuseResult].
  ///
  /// @param nodes the nodes that computed the answer
  /// @param parts the parts that later jobs can reuse; only those of the newest [#KEPT_KIN] jobs of
  ///   a kin are kept
  /// @param notes become [Provenance#notes]
  record PublishJob(
      JobId id,
      VersionId versionId,
      Stored stored,
      List<NodeId> nodes,
      Optional<AnswerParts> parts,
      JobHistory history,
      VolunteerWork volunteers,
      List<String> notes)
      implements CatalogCommand<StoredVersion> {
    /// The number of jobs in a kin whose parts are kept.
    public static final int KEPT_KIN = 4;

    public PublishJob {
      notes = List.copyOf(notes);
      nodes = List.copyOf(nodes);
    }

    /// @deprecated Use the canonical constructor.
    @Deprecated(since = "0.6.0")
    public PublishJob(
        JobId id,
        VersionId versionId,
        Stored stored,
        List<NodeId> nodes,
        Optional<AnswerParts> parts) {
      this(id, versionId, stored, nodes, parts, JobHistory.NONE);
    }

    /// @deprecated Use the canonical constructor.
    @Deprecated(since = "0.6.0")
    public PublishJob(
        JobId id,
        VersionId versionId,
        Stored stored,
        List<NodeId> nodes,
        Optional<AnswerParts> parts,
        JobHistory history) {
      this(id, versionId, stored, nodes, parts, history, VolunteerWork.NONE, List.of());
    }

    /// @deprecated Use the canonical constructor.
    @Deprecated(since = "0.6.0")
    public PublishJob(JobId id, VersionId versionId, Stored stored) {
      this(id, versionId, stored, List.of(), Optional.empty());
    }
  }

  /// Publishes the files of a job's answer as versions of several keys and ends the job as
  /// SUCCEEDED, in one step. Otherwise it works like [PublishJob]. An answer without a file is not
  /// recorded. When the command is executed again, it returns the same job.
  ///
  /// @param nodes the nodes that wrote the files
  /// @param removals of earlier outputs under other keys, in the same step
  record PublishFiles(
      JobId id,
      List<PublishedFile> files,
      List<NodeId> nodes,
      JobHistory history,
      VolunteerWork volunteers,
      List<String> notes,
      List<OutputRemoval> removals)
      implements CatalogCommand<Job> {
    /// The most files of one job. With names of usual length they take a quarter of the largest log
    /// entry.
    public static final int FILES = 20_000;

    public PublishFiles {
      files = PublishedFiles.ofCommand(files);
      nodes = List.copyOf(nodes);
      notes = List.copyOf(notes);
      removals = OutputRemoval.ofCommand(removals);
    }

    /// @deprecated Use the canonical constructor.
    @Deprecated(since = "0.6.0")
    public PublishFiles(JobId id, List<PublishedFile> files, List<NodeId> nodes) {
      this(id, files, nodes, JobHistory.NONE);
    }

    /// @deprecated Use the canonical constructor.
    @Deprecated(since = "0.6.0")
    public PublishFiles(
        JobId id, List<PublishedFile> files, List<NodeId> nodes, JobHistory history) {
      this(id, files, nodes, history, VolunteerWork.NONE, List.of(), List.of());
    }

    /// @deprecated Use the canonical constructor.
    @Deprecated(since = "0.6.0")
    public PublishFiles(JobId id, List<PublishedFile> files) {
      this(id, files, List.of());
    }
  }

  record PublishedFile(ObjectKey key, VersionId versionId, Stored stored) {}

  /// Adds and removes files as [PublishFiles] does, but ends no job. Fails with NO_SUCH_BUCKET;
  /// with CHUNK_GONE.
  record ReplaceOutputs(BucketName bucket, List<PublishedFile> files, List<OutputRemoval> removals)
      implements CatalogCommand<Done> {
    public ReplaceOutputs {
      files = PublishedFiles.ofCommand(files);
      removals = OutputRemoval.ofCommand(removals);
    }
  }

  /// Ends a job that will not be published. Its output becomes garbage, unless it is kept. Does
  /// nothing when the job has already ended, with one exception: CANCELLED also releases the tasks
  /// and inputs that a failed job keeps.
  ///
  /// @param state FAILED or CANCELLED
  /// @param failures the failures of its tasks, at most [Job#FAILURES]
  /// @param keepTasks whether its finished tasks and its inputs are kept for [RetryJob], until it
  ///   is forgotten
  record EndJob(
      JobId id,
      JobState state,
      String failure,
      List<TaskFailure> failures,
      boolean keepTasks,
      JobHistory history,
      Optional<ErrorInfo> errorInfo)
      implements CatalogCommand<Job> {
    public EndJob {
      failures = List.copyOf(failures);
      Check.that(failures.size() <= Job.FAILURES, "%d failures", failures.size());
    }

    public EndJob(
        JobId id,
        JobState state,
        String failure,
        List<TaskFailure> failures,
        boolean keepTasks,
        JobHistory history) {
      this(id, state, failure, failures, keepTasks, history, Optional.empty());
    }

    /// @deprecated Use the canonical constructor.
    @Deprecated(since = "0.6.0")
    public EndJob(
        JobId id, JobState state, String failure, List<TaskFailure> failures, boolean keepTasks) {
      this(id, state, failure, failures, keepTasks, JobHistory.NONE);
    }

    /// @deprecated Use the canonical constructor.
    @Deprecated(since = "0.6.0")
    public EndJob(JobId id, JobState state, String failure) {
      this(id, state, failure, List.of(), false);
    }
  }

  /// Sets a failed job that kept its tasks to RUNNING again. Fails with NO_SUCH_JOB; with
  /// PRECONDITION_FAILED when the job has not failed, or kept no tasks.
  record RetryJob(JobId id) implements CatalogCommand<Job> {}

  /// Deletes the record of an ended job, its history and its recorded answer. Fails with
  /// NO_SUCH_JOB; with PRECONDITION_FAILED when the job has not ended, or when a version or another
  /// job still refers to it ([CatalogQuery.JobsInUse]).
  record ForgetJob(JobId id) implements CatalogCommand<Done> {}

  /// Ends a job, and removes all from its record that can hold bytes of its inputs: its tasks, its
  /// history, the parts that later jobs could reuse, and the messages of its failures. Does nothing
  /// when there is no such job.
  record RedactJob(JobId id) implements CatalogCommand<Done> {}

  /// Adds the record of an ended job from a backup, unless the job exists. Store its
  /// [SourceRecords] first.
  record RestoreJob(Job job) implements CatalogCommand<Done> {}

  /// Adds further jobs from before format 9 to the index of jobs. Repeat it until
  /// [CatalogQuery.CountJobs] has an answer.
  record IndexJobs() implements CatalogCommand<Done> {}

  /// Adds the next versions from before format 9 to the totals for quotas, if any are left.
  record CountUsage() implements CatalogCommand<Done> {}

  /// Restores a version whose record was lost. It works like [CommitVersion] without a
  /// precondition, and with the original time. The version becomes the newest of its key, so import
  /// the oldest version first. Fails with NO_SUCH_BUCKET.
  record ImportVersion(
      BucketName bucket, ObjectKey key, VersionId id, long createdMillis, Stored stored)
      implements CatalogCommand<StoredVersion> {}

  /// Changes nothing. It only adds an entry to the log.
  record Touch(Optional<String> reason) implements CatalogCommand<Done> {}

  /// Changes nothing. Fails with UNSUPPORTED unless this feature format is in force. From format 10
  /// on.
  record RequireFormat(int format) implements CatalogCommand<Done> {}

  /// Replaces the registry of the cluster. Fails with PRECONDITION_FAILED when it has another
  /// revision than the expected one.
  record SetRegistry(long expectedRevision, StoredRegistry next) implements CatalogCommand<Done> {}
}
