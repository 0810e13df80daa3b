package dev.millrace.rights.guard;

import dev.millrace.base.ErrorCode;
import dev.millrace.base.MillraceException;
import dev.millrace.client.access.Caller;
import dev.millrace.client.access.Grant;
import dev.millrace.client.access.Right;
import dev.millrace.model.BucketName;
import dev.millrace.model.JobId;
import dev.millrace.model.Missing;
import dev.millrace.model.ObjectKey;
import dev.millrace.model.ObjectRef;
import java.util.List;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/// What one user may do with which keys. Grants count only in ordinary buckets. In the buckets of
/// Millrace itself a user has these rights, and no others:
///
/// | bucket | keys | rights |
/// |---|---|---|
/// | `.inputs`, `.programs` | those that begin with the account's id and `:` | read, write, delete |
/// | `.results` | those that begin with the id of an own job | read, delete, share |
/// | `.logs` | the same | read |
final class Rights {
  private static final Pattern JOB_ID = Pattern.compile("[0-9a-f]{32}");

  /// The most jobs that one listing of results or logs covers.
  private static final int LISTED_JOBS = 50_000;

  private final Caller caller;
  private final JobOwners owners;
  private final AuditTrail trail;

  Rights(AuditTrail trail, JobOwners owners) {
    this.caller = trail.caller();
    this.trail = trail;
    this.owners = owners;
  }

  Caller caller() {
    return caller;
  }

  boolean owns(JobId job) {
    return owners.owns(caller, job);
  }

  /// @param key or a prefix: the right then holds for all keys that begin with it
  boolean may(Right right, BucketName bucket, String key) {
    // A limited token has only its grants, because a job may have read what lies outside of them.
    if (!bucket.system() || caller.limit().isPresent()) {
      return caller.may(right, bucket, key);
    }
    if (isPersonal(bucket)) {
      return right != Right.SHARE && key.startsWith(personalPrefix());
    }
    boolean ofOwner =
        bucket.equals(BucketName.RESULTS)
            ? right != Right.WRITE
            : bucket.equals(BucketName.LOGS) && right == Right.READ;
    return ofOwner && job(key).filter(this::owns).isPresent();
  }

  /// The key that the user means, once the right on it is checked.
  ///
  /// @throws MillraceException the same whether or not the key exists: NO_SUCH_BUCKET for a bucket
  ///   without any right, NO_SUCH_KEY among the results and logs, otherwise ACCESS_DENIED
  String require(Right right, BucketName bucket, String named) {
    String key = meant(bucket, named);
    if (may(right, bucket, key)) {
      return key;
    }
    trail.refused(right, bucket, key);
    requireVisible(bucket);
    if (isOfJobs(bucket) && right != Right.WRITE && !may(Right.READ, bucket, key)) {
      throw Missing.object(bucket, key);
    }
    throw Refusals.lacking(right, bucket, key);
  }

  ObjectKey require(Right right, BucketName bucket, ObjectKey named) {
    return isPersonal(bucket) || !may(right, bucket, named.value())
        ? new ObjectKey(require(right, bucket, named.value()))
        : named;
  }

  ObjectRef require(Right right, ObjectRef named) {
    return new ObjectRef(
        named.bucket(), require(right, named.bucket(), named.key()), named.version());
  }

  /// Each user has a part of `.inputs` and `.programs`, and a key that is not in it is moved there.
  /// So commands need not know who they are, and no one finds or replaces the files of another.
  String meant(BucketName bucket, String named) {
    return isPersonal(bucket) && !named.startsWith(personalPrefix())
        ? personalPrefix() + named
        : named;
  }

  boolean sees(BucketName bucket) {
    return (bucket.system() && caller.limit().isEmpty())
        ? isPersonal(bucket) || isOfJobs(bucket)
        : grants(bucket).findAny().isPresent();
  }

  void requireVisible(BucketName bucket) {
    if (!sees(bucket)) {
      throw Refusals.noSuchBucket(bucket);
    }
  }

  /// The parts of a bucket on which the user has a right, among the keys that begin with `prefix`.
  /// For a prefix that the user may not read as a whole.
  List<VisibleListing.Part> partsUnder(BucketName bucket, String prefix) {
    Stream<VisibleListing.Part> parts;
    if (!bucket.system()) {
      parts =
          grants(bucket)
              .map(grant ->
                  new VisibleListing.Part(grant.prefix(), grant.rights().contains(Right.READ)));
    } else if (job(prefix).isEmpty()) {
      parts = partsOfJobs(bucket, prefix).stream();
    } else {
      parts = Stream.empty();
    }
    return parts.filter(part -> part.prefix().startsWith(prefix)).toList();
  }

  private List<VisibleListing.Part> partsOfJobs(BucketName bucket, String prefix) {
    List<VisibleListing.Part> parts =
        owners
            .jobsOf(caller)
            .filter(job ->
                bucket.equals(BucketName.LOGS) || bucket.equals(job.job().spec().outputBucket()))
            .map(job -> new VisibleListing.Part(job.job().id().toString(), true))
            .filter(part -> part.prefix().startsWith(prefix))
            .limit(LISTED_JOBS + 1L)
            .toList();
    if (parts.size() > LISTED_JOBS) {
      throw new MillraceException(
          ErrorCode.TOO_LARGE,
          "listing of %s: it would cover more than %s of your jobs: use a job ID, or the start of one, as the prefix"
              .formatted(bucket, LISTED_JOBS));
    }
    return parts;
  }

  private Stream<Grant> grants(BucketName bucket) {
    return caller.grants().stream()
        .filter(grant -> grant.bucket().equals(bucket.value()) && !grant.rights().isEmpty());
  }

  private String personalPrefix() {
    return caller.id() + ":";
  }

  private static boolean isPersonal(BucketName bucket) {
    return bucket.equals(BucketName.INPUTS) || bucket.equals(BucketName.PROGRAMS);
  }

  private static boolean isOfJobs(BucketName bucket) {
    return bucket.equals(BucketName.RESULTS) || bucket.equals(BucketName.LOGS);
  }

  private static Optional<JobId> job(String key) {
    Matcher id = JOB_ID.matcher(key);
    return id.lookingAt() ? Optional.of(JobId.parse(id.group())) : Optional.empty();
  }
}
