package dev.millrace.console.analyses;

import dev.millrace.analysis.report.Report;
import dev.millrace.analysis.run.Analyses;
import dev.millrace.client.Files;
import dev.millrace.client.Millrace;
import dev.millrace.client.operation.AnalysisOperations.Analysis;
import dev.millrace.console.files.Folder;
import dev.millrace.console.frame.Url;
import dev.millrace.console.frame.Visit;
import dev.millrace.model.BucketName;
import dev.millrace.model.ObjectKey;
import dev.millrace.model.ObjectRef;
import java.util.Set;
import java.util.stream.Collectors;

/// The folder with the result of one recording.
///
/// @param path without a final `/`
public record ResultFolder(BucketName bucket, ObjectKey path) {
  /// The folder that the address of a request names.
  static ResultFolder of(Visit visit) {
    return new ResultFolder(
        new BucketName(visit.path("bucket")), new ObjectKey(visit.query().required("path")));
  }

  static ResultFolder of(Analysis analysis) {
    return new ResultFolder(analysis.bucket(), analysis.path());
  }

  /// Where the console puts the result of a recording. It lies in the recording's folder, so that
  /// the same people may read it. It gets a number while its place has the result of a file that
  /// was renamed.
  static ResultFolder beside(Millrace millrace, ObjectRef file) {
    String usual =
        Folder.containing(file.bucket(), file.key().value()).prefix()
            + "analyses/"
            + Folder.nameOf(file.key());
    Set<String> taken =
        new Analyses(millrace)
            .list(file.bucket() + "/" + usual).stream()
                .filter(one ->
                    !one.inputs().getFirst().bucket().equals(file.bucket())
                        || !one.inputs().getFirst().key().equals(file.key()))
                .map(one -> one.path().value())
                .collect(Collectors.toSet());
    String path = usual;
    for (int number = 2; taken.contains(path); number++) {
      path = usual + " (" + number + ")";
    }
    return new ResultFolder(file.bucket(), new ObjectKey(path));
  }

  Report report(Files files) {
    return Analyses.report(files, bucket, path.value());
  }

  public String prefix() {
    return path.value() + "/";
  }

  public ObjectRef ref(String file) {
    return ObjectRef.current(bucket, new ObjectKey(prefix() + file));
  }

  /// The address of an action on this result, such as `/chart`.
  ///
  /// @param parameters names and values in turn
  public String url(String action, Object... parameters) {
    return Url.of(Url.of("/analyses/" + bucket + action, "path", path), parameters);
  }
}
