package dev.millrace.model;

import java.util.Collection;
import java.util.List;

/// The outcome of a workflow [Step]'s command.
///
/// @param exitStatus 128 plus the signal's number if a signal killed the command
/// @param changed a summary of the files that the step changed, as at most 32 keys in the bucket
///   that it may write to. A key that is empty or ends with `/` stands for everything below it
public record StepResult(int exitStatus, long stdoutBytes, long stderrBytes, List<String> changed) {
  private static final int MAX_CHANGED = 32;

  public StepResult {
    changed = List.copyOf(changed);
  }

  /// The file with a step's complete standard output. It doesn't exist if that is empty.
  public static ObjectRef stdout(JobId job) {
    return ObjectRef.current(BucketName.RESULTS, new ObjectKey(job + "/stdout"));
  }

  /// The file with a step's complete standard error. It doesn't exist if that is empty.
  public static ObjectRef stderr(JobId job) {
    return ObjectRef.current(BucketName.RESULTS, new ObjectKey(job + "/stderr"));
  }

  /// The folder in `.results` that receives a step's files if they conflict with other changes.
  public static String conflictFolder(JobId job) {
    return job + "/files/";
  }

  /// Shortens a list of changed keys to a value for [#changed], by replacing the deepest keys with
  /// their folders until few enough remain.
  public static List<String> summarise(Collection<String> keys) {
    List<String> summary = keys.stream().sorted().toList();
    while (summary.size() > MAX_CHANGED) {
      long deepest = summary.stream().mapToLong(StepResult::depth).max().orElseThrow();
      summary =
          summary.stream()
              .map(key -> depth(key) == deepest ? KeyPaths.parent(key) : key)
              .distinct()
              .toList();
    }
    return summary;
  }

  /// The number of names in a key: 0 for the empty key, 1 for `a` or `a/`, and 2 for `a/b`.
  private static long depth(String key) {
    return key.isEmpty() ? 0 : 1 + KeyPaths.parent(key).chars().filter(c -> c == '/').count();
  }
}
