package dev.millrace.console.live;

import dev.millrace.base.ErrorCode;
import dev.millrace.base.Failures;
import dev.millrace.client.Explanation;
import dev.millrace.client.Jobs;
import dev.millrace.model.JobId;
import dev.millrace.model.JobProgress;
import dev.millrace.model.KeyPaths;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;

/// Summarises the input files of jobs for display in a list.
public final class InputNames {
  /// How many inputs a description mentions by name.
  public static final int NAMED_INPUTS = 2;

  private InputNames() {}

  /// Returns a description of each job's inputs. Jobs that no longer exist are left out.
  ///
  /// @param cachedDescriptions the descriptions from an earlier call, so that each job's inputs are
  ///   read only once
  static Map<JobId, String> of(
      Jobs source, List<JobProgress> jobs, Map<JobId, String> cachedDescriptions) {
    Map<JobId, String> names = new HashMap<>();
    for (JobProgress progress : jobs) {
      JobId id = progress.job().id();
      Failures.tolerating(
          ErrorCode.NO_SUCH_JOB,
          () ->
              names.put(
                  id,
                  Objects.requireNonNullElseGet(
                      cachedDescriptions.get(id),
                      () -> describe(source.explain(id, NAMED_INPUTS)))));
    }
    return names;
  }

  /// Names the inputs of a job, such as `bed1.csv, bed2.csv and 7 more in Recordings`. Files with
  /// the same name keep the folders that tell them apart.
  public static String describe(Explanation explanation) {
    int more = explanation.inputCount() - Math.min(NAMED_INPUTS, explanation.inputs().size());
    List<String> labels =
        explanation.inputs().stream().limit(NAMED_INPUTS).map(Explanation.Input::label).toList();
    List<String> names = labels.stream().map(KeyPaths::name).toList();
    boolean ambiguous = Set.copyOf(names).size() < Set.copyOf(labels).size();
    return String.join(", ", ambiguous ? KeyPaths.distinctNames(labels) : names)
        + (more > 0 ? " and " + more + " more" : "")
        + explanation.inputFolder().map(folder -> " in " + KeyPaths.name(folder)).orElse("");
  }
}
