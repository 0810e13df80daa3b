package dev.millrace.balancer.reuse;

import dev.millrace.balancer.admission.JobAdmission.Asked;
import dev.millrace.balancer.admission.ReuseCheck;
import dev.millrace.balancer.run.JobViews;
import dev.millrace.base.ErrorCode;
import dev.millrace.base.Failures;
import dev.millrace.base.Limits;
import dev.millrace.base.MillraceException;
import dev.millrace.base.Retry;
import dev.millrace.base.Waits;
import dev.millrace.model.Bucket;
import dev.millrace.model.BucketName;
import dev.millrace.model.Job;
import dev.millrace.model.JobId;
import dev.millrace.model.JobInfo;
import dev.millrace.model.JobProgress;
import dev.millrace.model.JobVersions;
import dev.millrace.model.ListPage;
import dev.millrace.model.ListRequest;
import dev.millrace.model.Listed;
import dev.millrace.model.ObjectRef;
import dev.millrace.model.Overwrite;
import dev.millrace.model.Provenance;
import dev.millrace.model.RecordedResult;
import dev.millrace.model.Sha256;
import dev.millrace.model.StoredVersion;
import dev.millrace.model.VersionId;
import dev.millrace.model.catalog.CatalogCommand;
import dev.millrace.model.catalog.CatalogCommand.ReuseResult;
import dev.millrace.model.catalog.CatalogQuery;
import dev.millrace.model.catalog.IfReplaceable;
import dev.millrace.net.Catalog;
import dev.millrace.net.LostChunks;
import java.util.HashSet;
import java.util.Optional;
import java.util.Set;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Answers a job from the recorded result of an earlier one. It costs a few look-ups and one entry
/// of the catalog's log, however many inputs there are. Thread-safe. See decision 11.
public final class Reuse {
  private static final Logger LOG = LoggerFactory.getLogger(Reuse.class);
  private static final int ATTEMPTS = 4;

  private final Catalog catalog;
  private final JobContent store;

  public Reuse(Catalog catalog, JobContent store) {
    this.catalog = catalog;
    this.store = store;
  }

  /// The job `id`, which has succeeded; absent when it has to be run.
  public Optional<JobProgress> answer(JobId id, Asked asked) {
    Sha256 result = asked.result();
    if (catalog
        .query(new CatalogQuery.FindResult(result))
        .filter(found -> suits(found, asked.bucket()))
        .filter(
            found -> new ReuseCheck(catalog).allows(found.job(), asked.program(), asked.options()))
        .isEmpty()) {
      return Optional.empty();
    }
    Optional<Job> job =
        execute(
            IfReplaceable.of(
                asked.options().overwrite().orElse(Overwrite.ALWAYS),
                new ReuseResult(
                    result,
                    id,
                    JobVersions.answer(id),
                    asked.bucket(),
                    asked.key(),
                    asked.owner())));
    job.ifPresent(given ->
        LOG.info("event=job-reused job={} from={}", given.id(), given.reusedFrom().orElseThrow()));
    return job.map(given -> JobViews.recorded(given, sizeBytes(given)));
  }

  /// Adds the notes of a job that has ended. A reused answer has those of the job that computed it.
  public JobProgress withNotes(JobProgress recorded) {
    JobInfo job = recorded.job();
    if (!job.state().ended()) {
      return recorded;
    }
    return JobViews.withNotes(
        recorded,
        () ->
            job.reusedFrom().flatMap(this::provenance).or(job::provenance).stream()
                .flatMap(computed -> computed.notes().stream())
                .filter(note -> !Overwrite.isNote(note))
                .toList());
  }

  private Optional<Provenance> provenance(JobId id) {
    return Failures.emptyOn(ErrorCode.NO_SUCH_JOB, () -> catalog.query(new CatalogQuery.GetJob(id)))
        .flatMap(Job::provenance);
  }

  /// An answer that is lost, or has too few copies for its new bucket, is computed again. Many
  /// files are not counted one by one: they must have been written under the same policy, and a
  /// missing copy must be allowed.
  private boolean suits(RecordedResult recorded, BucketName bucket) {
    Bucket target = catalog.query(new CatalogQuery.GetBucket(bucket));
    try {
      return switch (recorded.answer()) {
        case RecordedResult.One(ObjectRef ref) ->
            catalog.query(new CatalogQuery.GetVersion(ref)) instanceof StoredVersion version
                && store.hasAllCopies(version.stored().content(), target.policy());
        case RecordedResult.Many many -> {
          BucketName first =
              catalog.query(new CatalogQuery.GetJob(recorded.job())).spec().outputBucket();
          yield !target.fullWrites()
              && catalog.query(new CatalogQuery.GetBucket(first)).policy().equals(target.policy())
              && !hasLostFile(many);
        }
      };
    } catch (MillraceException e) {
      if (e.code().kind() != ErrorCode.Kind.USER) {
        throw e;
      }
      return false; // It was removed since.
    }
  }

  /// The record does not name the bucket of the files, so each bucket is asked for their prefix.
  private boolean hasLostFile(RecordedResult.Many answer) {
    LostChunks losses = store.losses();
    if (!losses.possible()) {
      return false;
    }
    Set<VersionId> left = new HashSet<>(answer.versions());
    for (Bucket bucket : CatalogQuery.ListBuckets.all(catalog::query).toList()) {
      Optional<ListRequest> next =
          Optional.of(
              new ListRequest(
                  bucket.name(),
                  answer.prefix() + "/",
                  "",
                  true,
                  Optional.empty(),
                  Limits.PAGE_ENTRIES));
      while (next.isPresent() && !left.isEmpty()) {
        ListPage page = catalog.query(new CatalogQuery.ListObjects(next.get()));
        for (Listed file : page.entries()) {
          if (left.remove(file.version()) && losses.affect(file.in(bucket.name()), catalog)) {
            return true;
          }
        }
        next = page.next().map(next.get()::from);
      }
    }
    return false;
  }

  /// A repeated command gives the same job, so a lost reply does no harm.
  private Optional<Job> execute(CatalogCommand<Optional<Job>> command) {
    return Retry.forOutage(ATTEMPTS, time -> Waits.pause("job", time))
        .run(e -> e.code().kind() == ErrorCode.Kind.RETRYABLE, () -> catalog.execute(command));
  }

  private long sizeBytes(Job job) {
    if (job.files().isPresent()) {
      return job.files().get().sizeBytes();
    }
    ObjectRef ref = new ObjectRef(job.spec().outputBucket(), job.spec().outputKey(), job.output());
    return catalog.query(new CatalogQuery.GetVersion(ref)) instanceof StoredVersion version
        ? version.sizeBytes()
        : 0;
  }
}
