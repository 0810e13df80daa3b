package dev.millrace.runs;

import static java.nio.charset.StandardCharsets.UTF_8;

import dev.millrace.client.Files;
import dev.millrace.model.ByteRange;
import dev.millrace.model.KeyScope;
import dev.millrace.model.Listed;
import dev.millrace.records.UncheckedVersionLookup;
import java.io.ByteArrayOutputStream;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/// Follows the symbolic links in a bucket as a run's mount would. An absolute target leads into the
/// run's folder if it starts with the mount point of one of the runs there. Thread-safe.
final class LinkResolver {
  /// Linux's limits on the links in one path, and on the length of a link's target.
  private static final int MAX_LINKS = 40;

  private static final int MAX_TARGET_BYTES = 4095;

  /// Where a link leads.
  ///
  /// @param links the keys of the links that were followed, starting with the first
  /// @param end the key of a file, or of a folder without its `/`. It needn't exist. It is absent
  ///   if the path leaves the bucket or has a loop
  record Resolution(List<String> links, Optional<String> end) {}

  private final Files files;
  private final KeyScope folder;
  private final List<String> mountPoints;
  private final Map<String, Listed> links = new HashMap<>();
  private final Map<String, String> targets = new ConcurrentHashMap<>();

  /// @param files has no permission checks
  /// @param current the current versions among which the links are
  LinkResolver(Files files, RunFolder folder, Stream<Listed> current) {
    this.files = files;
    this.folder = folder.scope();
    this.mountPoints =
        folder.runs().stream().map(run -> run.launch().mountPoint() + "/").distinct().toList();
    current.filter(it -> it.file().link()).forEach(it -> links.put(it.key().value(), it));
  }

  Set<String> linkKeys() {
    return links.keySet();
  }

  /// The path that a link holds, or an empty string if that is too long or the link is gone.
  String target(String link) {
    String target = targets.get(link);
    if (target == null) {
      Listed version = Objects.requireNonNull(links.get(link));
      var bytes = new ByteArrayOutputStream();
      if (version.sizeBytes() <= MAX_TARGET_BYTES) {
        UncheckedVersionLookup.unlessMissing(
            () -> files.get(version.in(folder.bucket()), ByteRange.whole(), bytes));
      }
      target = bytes.toString(UTF_8);
      targets.put(link, target);
    }
    return target;
  }

  /// Converts an absolute path in a run's mount to a key.
  Optional<String> keyOf(String path) {
    return mountPoints.stream()
        .filter((path + "/")::startsWith)
        .findFirst()
        .map(mount -> folder.path() + path.substring(Math.min(mount.length(), path.length())));
  }

  Resolution resolve(String link) {
    List<String> followed = new ArrayList<>();
    // `at` is the resolved part of the path, and `rest` holds the names that are left.
    List<String> at = new ArrayList<>();
    List<String> rest = names(link);
    while (!rest.isEmpty()) {
      String name = rest.removeFirst();
      if (name.equals("..")) {
        if (at.isEmpty()) {
          return new Resolution(followed, Optional.empty());
        }
        at.removeLast();
        continue;
      }
      at.add(name);
      String key = String.join("/", at);
      // The first link is stored under this very key, so its own parents are folders.
      if (links.containsKey(key) && (rest.isEmpty() || !followed.isEmpty())) {
        followed.add(key);
        String target = target(key);
        Optional<String> path = target.startsWith("/") ? keyOf(target) : Optional.of(target);
        if (path.isEmpty() || target.isEmpty() || followed.size() > MAX_LINKS) {
          return new Resolution(followed, Optional.empty());
        }
        at.subList(target.startsWith("/") ? 0 : at.size() - 1, at.size()).clear();
        rest.addAll(0, names(path.get()));
      }
    }
    return new Resolution(followed, Optional.of(String.join("/", at)));
  }

  private static List<String> names(String path) {
    return Stream.of(path.split("/"))
        .filter(name -> !name.isEmpty() && !name.equals("."))
        .collect(Collectors.toCollection(ArrayList::new));
  }
}
