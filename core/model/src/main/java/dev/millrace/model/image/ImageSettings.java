package dev.millrace.model.image;

import static java.nio.charset.StandardCharsets.UTF_8;

import dev.millrace.base.ByteUnits;
import dev.millrace.base.MillraceException;
import dev.millrace.base.tar.TarEntry;
import dev.millrace.base.tar.TarException;
import dev.millrace.base.tar.TarReader;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.util.ArrayList;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.zip.GZIPInputStream;

/// The settings that a worker needs to run a command in a container image. Millrace stores an image
/// as a gzipped tar archive, and the settings are its first entry. They are encoded as UTF-8
/// `name=value` fields that each end with a NUL byte.
///
/// @param architecture the CPU architecture as Docker names it, such as `amd64`
/// @param variables the image's `Env`, in order
/// @param workingDirectory an absolute path
public record ImageSettings(
    String architecture,
    Map<String, String> variables,
    List<String> entrypoint,
    List<String> command,
    String workingDirectory) {
  /// The archive's first entry, which holds the encoded settings.
  public static final String ENTRY = ".millrace-image";

  /// The archive's second entry, which holds the image's original configuration.
  public static final String CONFIG_ENTRY = "config.json";

  /// The archive's folder that holds the root file system.
  public static final String ROOT = "rootfs";

  /// The maximum number of files, folders and links in an image.
  public static final int MAX_ENTRIES = 1_000_000;

  /// The maximum size of the encoded settings.
  public static final int MAX_BYTES = (int) (64 * ByteUnits.KIB);

  /// The number of bytes at the start of an archive that always include its settings.
  public static final int HEAD_BYTES = 2 * MAX_BYTES;

  /// The maximum size of the image's original configuration.
  public static final int MAX_CONFIG_BYTES = (int) (4 * ByteUnits.MIB);

  /// The field with which the encoded settings must begin.
  private static final String FORMAT = "format=1\0";

  public ImageSettings {
    variables = Collections.unmodifiableMap(new LinkedHashMap<>(variables));
    entrypoint = List.copyOf(entrypoint);
    command = List.copyOf(command);
  }

  /// Reads the settings from the start of a stored environment, which is an archive of the software
  /// that a command runs in. Only some environments are images.
  ///
  /// @param head the first [#HEAD_BYTES] of the file, or all of a shorter one
  /// @return nothing if the file is not an image
  /// @throws MillraceException INVALID_ARGUMENT if it is an image with unreadable settings
  public static Optional<ImageSettings> inArchive(byte[] head) {
    // A read error is a failure only once the first entry's name has shown that this is an image.
    boolean image = false;
    try (InputStream content = new GZIPInputStream(new ByteArrayInputStream(head))) {
      var tar = new TarReader(content, TarReader.Dialect.DOCKER);
      TarEntry first = tar.next();
      image = first != null && first.name().equals(ENTRY);
      if (first == null || !image) {
        return Optional.empty();
      }
      if (first.sizeBytes() > MAX_BYTES) {
        throw unreadable();
      }
      return Optional.of(decode(tar.readAllBytes()));
    } catch (IOException e) {
      if (image || (e instanceof TarException bad && bad.entryName().equals(ENTRY))) {
        throw unreadable();
      }
      return Optional.empty();
    }
  }

  /// Reads the image's original configuration, which follows its settings.
  ///
  /// @param head the first [#HEAD_BYTES] plus [#MAX_CONFIG_BYTES] of an archive that [#inArchive]
  ///   has recognized
  /// @throws IOException if the archive has no configuration
  public static byte[] configInArchive(byte[] head) throws IOException {
    try (InputStream content = new GZIPInputStream(new ByteArrayInputStream(head))) {
      var tar = new TarReader(content, TarReader.Dialect.DOCKER);
      TarEntry second = tar.next() == null ? null : tar.next();
      if (second == null || !second.name().equals(CONFIG_ENTRY)) {
        throw new IOException("the image has no configuration");
      }
      return tar.readNBytes(MAX_CONFIG_BYTES);
    }
  }

  /// Encodes the settings, or fails with INVALID_ARGUMENT if they are too long or contain a NUL.
  public byte[] encode() {
    List<String> fields = new ArrayList<>();
    fields.add("architecture=" + architecture);
    fields.add("workdir=" + workingDirectory);
    variables.forEach((name, value) -> fields.add("env=" + name + "=" + value));
    entrypoint.forEach(word -> fields.add("entrypoint=" + word));
    command.forEach(word -> fields.add("cmd=" + word));
    byte[] encoded = (FORMAT + String.join("\0", fields) + "\0").getBytes(UTF_8);
    if (encoded.length > MAX_BYTES || fields.stream().anyMatch(field -> field.contains("\0"))) {
      throw MillraceException.invalid(
          "the image's variables and default command exceed %s or contain a NUL character: rebuild the image without them"
              .formatted(ByteUnits.format(MAX_BYTES)));
    }
    return encoded;
  }

  /// Decodes settings, ignoring any fields that a later release has added.
  ///
  /// @throws MillraceException INVALID_ARGUMENT
  public static ImageSettings decode(byte[] encoded) {
    String text = new String(encoded, UTF_8);
    String architecture = "";
    String workingDirectory = "/";
    Map<String, String> variables = new LinkedHashMap<>();
    List<String> entrypoint = new ArrayList<>();
    List<String> command = new ArrayList<>();
    for (String field : text.split("\0", -1)) {
      int equals = field.indexOf('=');
      String value = field.substring(equals + 1);
      switch (field.substring(0, equals + 1)) {
        case "architecture=" -> architecture = value;
        case "workdir=" -> workingDirectory = value;
        case "entrypoint=" -> entrypoint.add(value);
        case "cmd=" -> command.add(value);
        case "env=" -> {
          int end = value.indexOf('=');
          if (end < 1) {
            throw unreadable();
          }
          variables.put(value.substring(0, end), value.substring(end + 1));
        }
        default -> {}
      }
    }
    if (!text.startsWith(FORMAT)
        || !architecture.matches("\\w{1,32}")
        || !workingDirectory.startsWith("/")) {
      throw unreadable();
    }
    return new ImageSettings(architecture, variables, entrypoint, command, workingDirectory);
  }

  private static MillraceException unreadable() {
    return MillraceException.invalid(
        "the image's settings are damaged, or were written by a later release: store the image again with 'millrace environments add'");
  }
}
