package dev.millrace.balancer.reuse;

import dev.millrace.base.ErrorCode;
import dev.millrace.base.MillraceException;
import dev.millrace.base.Text;
import dev.millrace.client.Explanation;
import dev.millrace.client.Jobs.JobRequest;
import dev.millrace.client.Jobs.Orphans;
import dev.millrace.model.Job;
import dev.millrace.model.JobId;
import dev.millrace.model.JobInfo;
import dev.millrace.model.JobSpec;
import dev.millrace.model.KeyPaths;
import dev.millrace.model.ObjectRef;
import dev.millrace.model.Provenance;
import dev.millrace.model.StoredVersion;
import dev.millrace.model.VolunteerUse;
import dev.millrace.model.catalog.CatalogQuery;
import dev.millrace.net.Catalog;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/// Explains where a job's result came from, using the provenance recorded in the catalog (the
/// metadata store). A job doesn't always compute its own result: it can reuse all or part of an
/// earlier job's. This class finds the job that did the computing, its inputs, and the chain of
/// reuse. It also builds the request that computes a result again. Thread-safe.
public final class ProvenanceLookup {
  /// The maximum number of ancestors that an explanation lists. If job C reused the result of B,
  /// which reused that of A, then the ancestors of C are B and A.
  static final int MAX_ANCESTORS = 20;

  private final Catalog catalog;

  public ProvenanceLookup(Catalog catalog) {
    this.catalog = catalog;
  }

  /// Explains the origin of a job's result, listing up to `maxInputs` inputs starting at
  /// `firstInput`.
  ///
  /// @throws MillraceException NO_SUCH_JOB
  public Explanation explain(JobId id, int firstInput, int maxInputs) {
    Job job = catalog.query(new CatalogQuery.GetJob(id));
    Job computed = computingJob(job);
    JobSpec spec = computed.spec();
    List<Explanation.Input> inputs = new ArrayList<>();
    for (int i = firstInput; i < spec.inputs().size() && inputs.size() < maxInputs; i++) {
      ObjectRef ref = spec.inputs().get(i);
      inputs.add(new Explanation.Input(ref, spec.labels().get(i), sizeBytes(ref)));
    }
    return new Explanation(
        JobInfo.of(job),
        JobInfo.of(computed),
        spec.inputs().size(),
        inputs,
        ancestors(job),
        folder(spec.inputs()));
  }

  /// Returns the folder that contains all inputs. Returns empty if they have no common folder, or
  /// if they are in a system bucket, where local files are uploaded to serve as a job's input.
  private static Optional<String> folder(List<ObjectRef> inputs) {
    return Optional.of(
            KeyPaths.commonParent(inputs.stream().map(ref -> ref.bucket() + "/" + ref.key())))
        .filter(folder -> !folder.isEmpty() && !inputs.getFirst().bucket().system());
  }

  /// Returns the job that computed a job's result: the job whose result it reused, if that record
  /// still exists, or else the job itself.
  private Job computingJob(Job job) {
    return job.reusedFrom().flatMap(catalog::findJob).orElse(job);
  }

  /// Returns the size of an input version, or empty if that version no longer exists.
  private Optional<Long> sizeBytes(ObjectRef ref) {
    return catalog.findStored(ref).map(StoredVersion::sizeBytes);
  }

  /// Returns the job's ancestors, newest first. Each step goes from a job to the earlier job that
  /// supplied either its whole result (`reusedFrom`) or some of its task results (`tookFrom`).
  private List<Explanation.Ancestor> ancestors(Job job) {
    List<Explanation.Ancestor> ancestors = new ArrayList<>();
    Optional<Provenance> from = job.provenance();
    while (from.isPresent() && ancestors.size() < MAX_ANCESTORS) {
      Optional<JobId> fullyReusedFrom = from.get().reusedFrom();
      Optional<JobId> next = fullyReusedFrom.or(from.get()::tookFrom);
      next.ifPresent(
          id -> ancestors.add(new Explanation.Ancestor(id, fullyReusedFrom.isPresent())));
      from = next.flatMap(catalog::findJob).flatMap(Job::provenance);
    }
    return ancestors;
  }

  /// Returns a request that reruns a job on the same input versions. The request has no output
  /// location, so the result goes to the system bucket for temporary results. The rerun computes
  /// everything again, and later jobs don't reuse its result (`Reuse.APART`). It doesn't use
  /// volunteers, which are PCs that contribute spare CPU time.
  ///
  /// @throws MillraceException NO_SUCH_JOB, or NO_SUCH_VERSION if an input was destroyed
  public JobRequest rerunRequest(JobId id) {
    Job computed = computingJob(catalog.query(new CatalogQuery.GetJob(id)));
    JobSpec spec = computed.spec();
    for (ObjectRef ref : spec.inputs()) {
      if (sizeBytes(ref).isEmpty()) {
        throw new MillraceException(
            ErrorCode.NO_SUCH_VERSION,
            "job %s: its input '%s' has been permanently deleted: the job can't be run again"
                .formatted(computed.id(), Text.printable(ref.toString())));
      }
    }
    return new JobRequest(
        spec.program(),
        spec.inputs(),
        spec.labels(),
        /* outputBucket= */ Optional.empty(),
        /* outputKey= */ Optional.empty(),
        spec.options().with(VolunteerUse.NONE),
        JobRequest.Reuse.APART,
        /* prefixes= */ List.of(),
        spec.owner(),
        Orphans.KEEP);
  }
}
