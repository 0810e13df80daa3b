package dev.millrace.client.operation;

import static dev.millrace.client.access.Permission.SIGNED_IN;

import dev.millrace.client.operation.UseOperations.Analysed;
import dev.millrace.client.operation.UseOperations.OfFiles;
import dev.millrace.model.BucketName;
import dev.millrace.model.ObjectKey;
import dev.millrace.model.VersionId;

/// Operations that let anyone who can read a medical recording, such as an ECG, view its analysis,
/// wherever the result is stored. They return the report, charts and events without revealing the
/// result's folder.
public final class ResultOperations {
  /// One call reads at most this many bytes.
  public static final int MOST_BYTES = 1 << 20;

  /// Requests a byte range of one file in a recording's result.
  ///
  /// @param key the key of the recording's main file
  /// @param file `report.json`, `episodes.csv`, `annotations.csv`, or a chart that the report lists
  public record ReadResult(
      BucketName bucket, ObjectKey key, String file, long offset, int length) {}

  /// The requested byte range in Base64, with the version, size and creation time of the whole
  /// file.
  public record ResultPart(VersionId version, long sizeBytes, long createdMillis, String bytes) {}

  public static final Operation<OfFiles, Analysed> FIND =
      Operation.of(
          "find-recording-results",
          "POST /recording-results/{bucket}",
          SIGNED_IN,
          OfFiles.class,
          Analysed.class,
          "Finds the analyses of the given recordings. Each result's path is the path of its recording");

  public static final Operation<ReadResult, ResultPart> READ =
      Operation.of(
          "read-recording-result",
          "GET /recording-results/{bucket}",
          SIGNED_IN,
          ReadResult.class,
          ResultPart.class,
          "Reads a part of the report, a chart or the events of a recording's analysis");

  private ResultOperations() {}
}
