package dev.millrace.sql;

import dev.millrace.model.AnalysisResults;
import dev.millrace.model.BucketName;
import dev.millrace.model.InputQuery;
import dev.millrace.model.KeyFilter;
import dev.millrace.model.KeySelection;
import dev.millrace.model.TemporaryNames;
import java.util.List;

/// A name in a query: a file, a folder or a pattern. A name without [#SCHEME] is a path on the
/// client, which uploads those files. The server only compares it with the labels of the inputs.
///
/// @param text as it is written
public record StoredName(String text, BucketName bucket, KeySelection keys) {
  public static final String SCHEME = "mr://";

  /// Stands for all inputs of the job, which a rule or `millrace run` chooses.
  public static final String INPUTS = InputQuery.INPUTS;

  /// Begins the [#path] of an input whose label is not a stored name. No bucket has this name.
  public static final String RELATIVE = SCHEME + "_/";

  /// Where the engine finds the input with this label.
  public static String path(String label) {
    return label.startsWith(SCHEME)
        ? label
        : RELATIVE + label.replaceAll("(?<![^/])(?=\\.{0,2}/)", "_");
  }

  /// Whether the name is [#INPUTS].
  public boolean meansInputs() {
    return text.equals(INPUTS);
  }

  /// Whether the name is a path on the client's machine.
  public boolean local() {
    return !text.startsWith(SCHEME) && !meansInputs();
  }

  /// The part of a local name up to the last slash before any wildcard.
  public String folder() {
    return keys.prefix().substring(0, keys.prefix().lastIndexOf('/') + 1);
  }

  static StoredName parse(String text) {
    if (text.equals(INPUTS)) {
      return new StoredName(
          text,
          BucketName.INPUTS,
          KeySelection.literal(
              text, KeySelection.Reach.OBJECT, KeyFilter.of(List.of(), List.of())));
    }
    if (!text.startsWith(SCHEME)) {
      return new StoredName(
          text,
          BucketName.INPUTS,
          KeySelection.matching(text, KeySelection.Reach.OBJECT, KeyFilter.ALL));
    }
    String[] parts = text.substring(SCHEME.length()).split("/", 2);
    return new StoredName(
        text,
        new BucketName(parts[0]),
        KeySelection.matching(
            parts.length == 1 ? "" : parts[1],
            KeySelection.Reach.OBJECT,
            KeyFilter.of(List.of(), List.of())));
  }

  /// What the labels of its files have before their keys.
  public String labelHead() {
    return local() ? "" : SCHEME + bucket + "/";
  }

  /// Whether an input that it selects has a temporary name below the folder that it names.
  public boolean findsTemporary(String label) {
    return !keys.single()
        && TemporaryNames.occurIn(keys.path(label.substring(labelHead().length())));
  }

  /// Whether the name finds an input by a wildcard or a folder, without asking for it as a result.
  public boolean findsUnnamed(String label) {
    return !keys.single() && !AnalysisResults.isNamed(keys.path(keys.name()), label);
  }

  /// Whether the name means the input with this label.
  public boolean selects(String label) {
    if (local()) {
      // '**/*.csv' must not match '../a.csv' or 'mr://lab/a.csv' from elsewhere in the query.
      return keys.selects(label) && !keys.path(label).matches("(?s)(?:~|(?:.*/)?\\.{0,2})/.*");
    }
    return meansInputs()
        || (label.startsWith(labelHead()) && keys.selects(label.substring(labelHead().length())));
  }
}
