package dev.millrace.model;

import java.util.List;
import java.util.Optional;

/// The definition of a job. It never changes after the job is accepted, with one exception: if the
/// job is a workflow [Step], its inputs are filled in when it ends.
///
/// @param inputs exact versions, in order
/// @param labels the name under which each input appears in the result (as in the output of `wc`),
///   in the same order
/// @param outputBucket the bucket in which the result is published
/// @param outputKey the key of the result. If the result consists of files, this is their common
///   prefix, without a trailing `/`
/// @param owner absent for a job submitted with the node's administrator token instead of an
///   account. Only administrators can see such a job
public record JobSpec(
    Program program,
    List<ObjectRef> inputs,
    List<String> labels,
    BucketName outputBucket,
    ObjectKey outputKey,
    JobOptions options,
    Optional<JobOwner> owner) {
  public JobSpec {
    inputs = List.copyOf(inputs);
    labels = List.copyOf(labels);
  }

  /// Returns a copy without its inputs.
  JobSpec withoutInputs() {
    return new JobSpec(program, List.of(), List.of(), outputBucket, outputKey, options, owner);
  }

  /// Returns a copy with another owner.
  public JobSpec ownedBy(Optional<JobOwner> other) {
    return new JobSpec(program, inputs, labels, outputBucket, outputKey, options, other);
  }

  /// Returns a copy with other options.
  public JobSpec with(JobOptions other) {
    return new JobSpec(program, inputs, labels, outputBucket, outputKey, other, owner);
  }
}
