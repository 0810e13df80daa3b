package dev.millrace.model;

import java.util.List;
import java.util.Optional;

/// The definition of a job. It never changes after the job was accepted, except that the inputs of
/// a [Step] are filled in when it ends.
///
/// @param inputs exact versions, in order
/// @param labels the name of each input in the answer (as `wc` prints it), in the same order
/// @param outputBucket with `outputKey`, where the answer is published
/// @param outputKey for an answer that consists of files: the prefix of their keys, without the `/`
///   after it
/// @param owner absent for a job of the home's token, which only administrators see
@SuppressWarnings("InlineMeSuggester") // the deprecated constructors stay for good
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

  /// @deprecated Use the canonical constructor.
  @Deprecated(since = "0.6.0")
  public JobSpec(
      Program program,
      List<ObjectRef> inputs,
      List<String> labels,
      BucketName outputBucket,
      ObjectKey outputKey,
      JobOptions options) {
    this(program, inputs, labels, outputBucket, outputKey, options, Optional.empty());
  }

  /// @deprecated Use the canonical constructor.
  @Deprecated(since = "0.6.0")
  public JobSpec(
      Program program,
      List<ObjectRef> inputs,
      List<String> labels,
      BucketName outputBucket,
      ObjectKey outputKey) {
    this(program, inputs, labels, outputBucket, outputKey, JobOptions.USUAL);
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
