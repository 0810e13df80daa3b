package dev.millrace.client;

import dev.millrace.model.JobId;
import dev.millrace.model.JobInfo;
import dev.millrace.model.ObjectRef;
import java.util.List;
import java.util.Optional;

/// Explains how a job's result was produced.
///
/// @param job the job, as recorded
/// @param computed the job that computed the result: either the same job, or the one whose recorded
///   result it reused
/// @param inputCount the number of inputs of the computing job
/// @param inputs the requested page of those inputs, in order
/// @param ancestors the known earlier jobs from which the result derives, nearest first
/// @param inputFolder the deepest folder that contains all inputs, as `bucket/prefix/`. It is
///   absent if the inputs are in several buckets or are copies of local files
public record Explanation(
    JobInfo job,
    JobInfo computed,
    int inputCount,
    List<Input> inputs,
    List<Ancestor> ancestors,
    Optional<String> inputFolder) {
  /// How many inputs are shown unless more are asked for.
  public static final int SHOWN_INPUTS = 20;

  public Explanation {
    inputs = List.copyOf(inputs);
    ancestors = List.copyOf(ancestors);
  }

  /// One input of the job that computed the result.
  ///
  /// @param ref the input's exact version
  /// @param label the name under which it appears in the result
  /// @param sizeBytes absent if the version has since been destroyed
  public record Input(ObjectRef ref, String label, Optional<Long> sizeBytes) {}

  /// One link in a chain of reused results. If job C reused the result of B, which reused that of
  /// A, then the ancestors of C are B and A, in that order.
  ///
  /// @param whole whether the entire result was reused, rather than only the parts for unchanged
  ///   inputs
  public record Ancestor(JobId job, boolean whole) {}
}
