package dev.millrace.worker.executable;

import dev.millrace.model.image.ImageSettings;
import dev.millrace.program.StoredFile;
import dev.millrace.sandbox.files.ImageFiles;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.nio.file.InvalidPathException;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;
import tools.jackson.core.JacksonException;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.ObjectMapper;

/// The user of a container image, and the folders to which that user expects to write. They come
/// from the image's original configuration, because [ImageSettings] doesn't include them.
///
/// @param user the image's `USER` as a name or an id, without its group
/// @param volumes the paths of its `VOLUME`s
record ImageUser(String user, List<String> volumes) {
  private static final ImageUser ROOT = new ImageUser("0", List.of());

  private static final int MAX_VOLUMES = 32;

  /// What base images and package managers leave in root's home, and no program needs.
  private static final Set<String> BUILD_LEFTOVERS =
      Set.of(
          ".bashrc",
          ".profile",
          ".bash_profile",
          ".bash_logout",
          ".bash_history",
          ".ash_history",
          ".cshrc",
          ".tcshrc",
          ".cache",
          ".wget-hsts");

  /// Reads the configuration at the start of a stored image. An image without one runs as root.
  static ImageUser read(StoredFile archive) {
    var head = new ByteArrayOutputStream();
    archive.transferTo(
        0,
        Math.min(archive.sizeBytes(), ImageSettings.HEAD_BYTES + ImageSettings.MAX_CONFIG_BYTES),
        head);
    try {
      byte[] json = ImageSettings.configInArchive(head.toByteArray());
      return parse(new ObjectMapper().readTree(json).path("config"));
    } catch (IOException | JacksonException _) {
      // `millrace environments add` stores a valid configuration, so another tool made this
      // archive.
      return ROOT;
    }
  }

  private static ImageUser parse(JsonNode config) {
    String user = config.path("User").asString("").split(":", -1)[0];
    return new ImageUser(
        user.isEmpty() ? ROOT.user() : user,
        config.path("Volumes").properties().stream().map(Map.Entry::getKey).toList());
  }

  /// Returns the user's account if the image has its home folder. Root's home counts only if
  /// something was installed there, because a sandbox with a writable home can't be reused, and
  /// `/tmp` serves as well as an empty one.
  Optional<ImageFiles.Account> accountWithHome(ImageFiles files) throws IOException {
    Optional<ImageFiles.Account> account = files.account(user);
    Optional<Path> home =
        account.flatMap(found -> path(found.home())).flatMap(files::resolveFolder);
    boolean root = user.equals("0") || user.equals("root");
    return home.isPresent() && (!root || files.hasEntriesBesides(home.get(), BUILD_LEFTOVERS))
        ? account
        : Optional.empty();
  }

  /// Returns the volumes and the `home`, with their links resolved.
  List<Path> writableFolders(ImageFiles files, Optional<String> home) {
    return Stream.concat(home.stream(), volumes.stream().limit(MAX_VOLUMES))
        .flatMap(text -> path(text).stream())
        .flatMap(path ->
            files.resolve(path).isEmpty() ? Stream.of(path) : files.resolveFolder(path).stream())
        .filter(path -> path.getNameCount() > 0)
        .distinct()
        .toList();
  }

  /// Parses a path in the image. Returns empty for the root, which stays read-only.
  private static Optional<Path> path(String text) {
    try {
      return Optional.of(Path.of("/").resolve(text).normalize())
          .filter(path -> path.getNameCount() > 0);
    } catch (InvalidPathException _) {
      return Optional.empty();
    }
  }
}
