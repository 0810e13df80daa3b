package dev.millrace.client.serve;

import dev.millrace.client.Explanation;
import dev.millrace.client.Jobs;
import dev.millrace.model.BucketName;
import dev.millrace.model.EachNames;
import dev.millrace.model.JobId;
import dev.millrace.model.JobSpec;
import dev.millrace.model.Program;

/// The file name under which a browser saves the result of a job.
public final class ResultName {
  private ResultName() {}

  /// A result without a name of its own is named after its input and its program. NO_SUCH_JOB.
  public static String of(Jobs jobs, JobId id) {
    Explanation from = jobs.explain(id, 1);
    JobSpec spec = from.job().spec();
    if (!spec.outputBucket().equals(BucketName.RESULTS)) {
      return lastPart(spec.outputKey().value());
    }
    String input = from.inputCount() == 1 ? lastPart(from.inputs().getFirst().label()) : "";
    String stem = input.isEmpty() ? "result" : input;
    if (!(spec.program() instanceof Program.Instruction program)) {
      return stem + ".out";
    }
    return switch (program.name()) {
      case "compress", "decompress" -> EachNames.output(program, stem);
      default -> stem + "." + program.name() + ".txt";
    };
  }

  private static String lastPart(String path) {
    return path.substring(path.lastIndexOf('/') + 1);
  }
}
