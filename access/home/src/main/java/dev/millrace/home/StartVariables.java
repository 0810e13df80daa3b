package dev.millrace.home;

import static java.nio.charset.StandardCharsets.UTF_8;

import dev.millrace.base.ErrorCode;
import dev.millrace.base.MillraceException;
import dev.millrace.base.Text;
import dev.millrace.model.BucketName;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.function.Function;
import java.util.stream.Stream;

/// The administrator and the buckets that the environment of `millrace up` asks for. Each variable
/// begins with `MILLRACE_`, or else with `MINIO_`.
public record StartVariables(Optional<RootKey> root, List<BucketName> buckets) {
  private static final List<String> PREFIXES = List.of("MILLRACE_", "MINIO_");
  private static final Path CONTAINER_SECRETS = Path.of("/run/secrets");
  private static final int MOST_FILE_BYTES = 4096;

  /// The key of the administrator.
  ///
  /// @param variables their names, for messages
  public record RootKey(String accessKey, String secretKey, String variables) {
    @Override
    public String toString() {
      return "RootKey[" + accessKey + "]";
    }
  }

  private record Found(String variable, String text) {}

  /// Reads the variables, and the files that they name.
  ///
  /// @throws MillraceException CONFIGURATION
  public static StartVariables read(Function<String, Optional<String>> variables) {
    Optional<Found> user = find("ROOT_USER", variables);
    Optional<Found> password = find("ROOT_PASSWORD", variables);
    if (user.isPresent() != password.isPresent()) {
      throw invalid(
          user.or(() -> password).orElseThrow().variable,
          "the root user needs a name and a password: also set MILLRACE_ROOT_"
              + (user.isPresent() ? "PASSWORD" : "USER"));
    }
    return new StartVariables(
        user.flatMap(id ->
            password.map(secret ->
                new RootKey(id.text, secret.text, id.variable + " and " + secret.variable))),
        find("DEFAULT_BUCKETS", variables).map(StartVariables::bucketNames).orElse(List.of()));
  }

  /// As at MinIO, a file comes before a plain value.
  private static Optional<Found> find(String name, Function<String, Optional<String>> variables) {
    return PREFIXES.stream()
        .flatMap(prefix -> Stream.of(prefix + name + "_FILE", prefix + name))
        .flatMap(variable -> variables.apply(variable).map(it -> new Found(variable, it)).stream())
        .findFirst()
        .map(it -> it.variable.endsWith("_FILE") ? new Found(it.variable, contents(it)) : it);
  }

  private static String contents(Found name) {
    Path given = Path.of(name.text);
    String shown = "the file '" + Text.printable(name.text) + "'";
    try (InputStream in =
        Files.newInputStream(Files.exists(given) ? given : CONTAINER_SECRETS.resolve(given))) {
      byte[] bytes = in.readNBytes(MOST_FILE_BYTES + 1);
      String text = new String(bytes, UTF_8).replaceFirst("^\\uFEFF", "").strip();
      if (bytes.length > MOST_FILE_BYTES || !text.matches("[^\\uFFFD\\x00]+")) {
        throw invalid(
            name.variable,
            shown + " is empty, too long or not UTF-8: write only the value into it");
      }
      return text;
    } catch (IOException e) {
      throw new MillraceException(
          ErrorCode.CONFIGURATION,
          name.variable
              + ": "
              + shown
              + " can't be read: check its path, and that the node's user may read it",
          e);
    }
  }

  private static List<BucketName> bucketNames(Found list) {
    if (list.text.contains(":")) {
      throw invalid(
          list.variable,
          "it takes only names: set a policy afterwards, as with 'mc anonymous set'");
    }
    try {
      return Stream.of(list.text.split("[,;\\s]+", -1))
          .filter(name -> !name.isEmpty())
          .map(BucketName::new)
          .toList();
    } catch (MillraceException e) {
      throw invalid(list.variable, String.valueOf(e.getMessage()));
    }
  }

  private static MillraceException invalid(String variable, String why) {
    return new MillraceException(ErrorCode.CONFIGURATION, variable + ": " + why);
  }
}
