package dev.millrace.testkit.engine;

import java.util.stream.Collectors;
import java.util.stream.Stream;

/// Writes S3 policies in a short form.
public final class PolicyText {
  private PolicyText() {}

  /// Returns the JSON of a policy. Each statement is `EFFECT PRINCIPALS ACTIONS RESOURCES`,
  /// optionally followed by the members of its condition, in single quotes. Lists are separated by
  /// commas, and a leading `!` negates one. The principal `-` leaves that field out.
  ///
  /// An example is `Deny * GetObject,PutObject !lab/in/* 'Bool':{'aws:SecureTransport':'false'}`.
  public static String policy(String... statements) {
    return Stream.of(statements)
        .map(PolicyText::statement)
        .collect(Collectors.joining(",", "{'Statement':[", "]}"))
        .replace('\'', '"');
  }

  private static String statement(String text) {
    String[] words = text.split(" ", 5);
    return "{'Effect':'"
        + words[0]
        + "'"
        + (words[1].equals("-") ? "" : field("Principal", "", words[1]))
        + field("Action", "s3:", words[2])
        + field("Resource", "arn:aws:s3:::", words[3])
        + (words.length > 4 ? ",'Condition':{" + words[4] + "}}" : "}");
  }

  private static String field(String name, String prefix, String values) {
    String list =
        Stream.of(values.replaceFirst("^!", "").split(",", -1))
            .map(it -> "'" + prefix + it + "'")
            .collect(Collectors.joining(",", "[", "]"));
    return ",'%s%s':%s"
        .formatted(
            values.startsWith("!") ? "Not" : "",
            name,
            name.equals("Principal") ? "{'AWS':" + list + "}" : list);
  }
}
