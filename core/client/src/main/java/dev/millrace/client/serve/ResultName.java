package dev.millrace.client.serve;

import dev.millrace.client.Explanation;
import dev.millrace.client.Jobs;
import dev.millrace.model.BucketName;
import dev.millrace.model.EachNames;
import dev.millrace.model.JobId;
import dev.millrace.model.JobSpec;
import dev.millrace.model.KeyPaths;
import dev.millrace.model.Program;

/// The file name under which a browser saves the result of a job.
public final class ResultName {
  private ResultName() {}

  /// Returns the file name for a job's result. A result without a name of its own is named after
  /// its input and its program. Fails with NO_SUCH_JOB.
  public static String of(Jobs jobs, JobId id) {
    return of(jobs.explain(id, 1));
  }

  /// Returns the file name for a job's result. `from` is the job's provenance report, and must list
  /// at least the first input.
  public static String of(Explanation from) {
    JobSpec spec = from.job().spec();
    // The bucket `.results` holds the results of jobs that specified no output. Any other result
    // has a name of its own.
    if (!spec.outputBucket().equals(BucketName.RESULTS)) {
      return KeyPaths.name(spec.outputKey().value());
    }
    return of(spec.program(), input(from));
  }

  /// Returns the file name for the result of running `program` on `input`, which is the name of a
  /// file or folder and may be empty. For the input `a.log`, a command gives `a.log.out`, and the
  /// built-in program `checksum` gives `a.log.checksum.txt`.
  public static String of(Program program, String input) {
    String stem = input.isEmpty() ? "result" : input;
    if (!(program instanceof Program.Instruction instruction)) {
      return stem + ".out";
    }
    return switch (instruction.name()) {
      case "archive", "compress", "decompress" -> EachNames.output(program, stem);
      case Program.SQL ->
          "query."
              + instruction.arguments().stream()
                  .filter(word -> word.matches("--format=(?:csv|tsv|jsonl?|parquet)"))
                  .map(word -> word.substring("--format=".length()))
                  .findFirst()
                  .orElse("txt");
      default -> stem + "." + instruction.name() + ".txt";
    };
  }

  /// The name of the only input, or of the folder of all inputs.
  private static String input(Explanation from) {
    if (from.inputs().isEmpty()) {
      return "";
    }
    Explanation.Input first = from.inputs().getFirst();
    String folder = from.inputFolder().orElse("");
    // An input's label is the name under which it appears in the result. In an archive of one
    // folder, each label begins with that folder's name, which then names the result. For example,
    // the input `lab/photos/2024/a.jpg` with the label `photos/2024/a.jpg` gives `photos`. The
    // condition checks that the label is the end of the input's path, and that the deepest folder
    // with all inputs (`folder`) is within `lab/photos/`.
    String path = first.ref().bucket() + "/" + first.ref().key();
    String topFolder = first.label().substring(0, first.label().indexOf('/') + 1);
    if (!topFolder.isEmpty()
        && path.endsWith(first.label())
        && folder.startsWith(topFolder, path.length() - first.label().length())) {
      return KeyPaths.name(topFolder);
    }
    return KeyPaths.name(from.inputCount() == 1 ? first.label() : folder);
  }
}
