package dev.millrace.client.api;

import dev.millrace.base.MillraceException;
import dev.millrace.base.Text;
import dev.millrace.model.FileAttributes;
import java.time.DateTimeException;
import java.time.Instant;
import java.util.Locale;
import java.util.Set;

/// Converts a version's file attributes (kind, modification time, mode and sparseness) to and from
/// JSON.
public final class FileJson {
  private static final Set<String> FIELDS = Set.of("kind", "modified", "mode", "sparse");

  private FileJson() {}

  public static JsonObject of(FileAttributes file) {
    return new JsonObject()
        .with("kind", word(file.kind()))
        .withOptional("modified", file.modified())
        .withOptional("mode", file.modeText())
        .with("sparse", file.sparse());
  }

  /// Reads the field `file` of a version. A version without it has no attributes.
  public static FileAttributes in(JsonObject version) {
    return version.optionalObject("file", FileJson::read).orElse(FileAttributes.NONE);
  }

  /// Reads file attributes. Fails with INVALID_ARGUMENT.
  public static FileAttributes read(JsonObject json) {
    json.allow(FIELDS);
    return new FileAttributes(
        json.has("kind") ? json.parsed("kind", FileJson::kind) : FileAttributes.Kind.FILE,
        json.optionalParsed("modified", FileJson::time),
        json.optionalParsed("mode", FileAttributes::mode),
        json.isSet("sparse"));
  }

  /// Returns `file` or `link`.
  public static String word(FileAttributes.Kind kind) {
    return kind.name().toLowerCase(Locale.ROOT);
  }

  private static FileAttributes.Kind kind(String word) {
    return switch (word) {
      case "file" -> FileAttributes.Kind.FILE;
      case "link" -> FileAttributes.Kind.LINK;
      default -> throw invalidValue("kind", word, "give file or link");
    };
  }

  private static Instant time(String text) {
    try {
      return Instant.parse(text);
    } catch (DateTimeException e) {
      throw invalidValue("time", text, "use a value such as 2026-11-21T04:07:19.25Z");
    }
  }

  private static MillraceException invalidValue(String what, String value, String remedy) {
    return MillraceException.invalid(
        what + " '" + Text.printable(value) + "': can't be read: " + remedy);
  }
}
