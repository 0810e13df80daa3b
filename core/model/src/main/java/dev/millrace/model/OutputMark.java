package dev.millrace.model;

import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/// What a file of a job with `--each` says about itself. It is in the file's metadata, so it
/// follows a copy or a rename. See decision 51.
///
/// @param input the position of its main input among the inputs of the job that computed it
/// @param files how many files this input gave
public record OutputMark(int input, int files) {
  private static final String NAME = "millrace-each";
  private static final Pattern VALUE = Pattern.compile("input=(\\d{1,9}),files=(\\d{1,9})");

  /// Reads the mark from a file's metadata. Files of other jobs, and the outputs of release 0.2,
  /// have none.
  public static Optional<OutputMark> in(Map<String, String> metadata) {
    return Optional.ofNullable(metadata.get(NAME))
        .map(VALUE::matcher)
        .filter(Matcher::matches)
        .map(it -> new OutputMark(Integer.parseInt(it.group(1)), Integer.parseInt(it.group(2))));
  }

  /// Returns the metadata for a copy of a file. A result keeps its mark, whatever the caller asks
  /// for.
  public static Map<String, String> ofCopy(Stored source, Map<String, String> wanted) {
    Map<String, String> metadata = new HashMap<>(wanted);
    if (source.producer().isPresent()) {
      metadata.compute(NAME, (_, _) -> source.metadata().get(NAME));
    }
    return metadata;
  }

  /// Returns the file with this mark as its metadata.
  public Stored applyTo(Stored file) {
    Map<String, String> metadata = Map.of(NAME, "input=" + input + ",files=" + files);
    return file.withMetadata(metadata).with(FileAttributes.NONE).with(ObjectDetails.NONE);
  }
}
