package dev.millrace.sandbox.cgroup;

import java.nio.file.Path;
import java.util.EnumMap;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/// The location of this process's cgroups in the file system. Version 1 has one hierarchy for each
/// controller, or for several together. Version 2 has a single hierarchy. A machine can have both
/// versions. (cgroups(7), proc_pid_mountinfo(5))
///
/// @param v1 the location for each version 1 controller
/// @param v2 the location for version 2
public record CgroupMounts(Map<Controller, Place> v1, Optional<Place> v2) {
  public CgroupMounts {
    v1 = Map.copyOf(v1);
  }

  /// This process's position in one cgroup hierarchy.
  ///
  /// @param processCgroup the path of this process's cgroup in the file system
  /// @param group the cgroup's name within the kernel's hierarchy
  public record Place(Path mount, Path processCgroup, Path group) {}

  /// Stands for version 2, which has no controller names in `/proc/self/cgroup`.
  public static final String V2 = "";

  private static final Pattern OCTAL = Pattern.compile("\\\\([0-7]{3})");
  private static final int MOUNT_ROOT = 3;
  private static final int MOUNT_POINT = 4;

  /// Parses the contents of `/proc/self/mountinfo` and `/proc/self/cgroup`.
  static CgroupMounts parse(String mounts, String groups) {
    Map<String, Place> places = places(mounts, groups);
    Map<Controller, Place> v1 = new EnumMap<>(Controller.class);
    for (Controller controller : Controller.values()) {
      Optional.ofNullable(places.get(controller.kernelName()))
          .ifPresent(place -> v1.put(controller, place));
    }
    return new CgroupMounts(v1, Optional.ofNullable(places.get(V2)));
  }

  /// Like [#parse], but returns every hierarchy, under the kernel's name for each of its
  /// controllers or under [#V2].
  public static Map<String, Place> places(String mounts, String groups) {
    Map<String, Place> places = new HashMap<>();
    for (String line : mounts.lines().toList()) {
      // A line looks like `30 25 0:26 / /sys/fs/cgroup/memory rw - cgroup cgroup rw,memory`. The
      // fields after the dash are the file system type, the source and the options.
      int dash = line.indexOf(" - ");
      if (dash < 0) {
        continue;
      }
      String[] before = line.substring(0, dash).split(" ", -1);
      String[] after = line.substring(dash + 3).split(" ", -1);
      if (before.length <= MOUNT_POINT || after.length < 3) {
        continue;
      }
      Path root = Path.of(unescaped(before[MOUNT_ROOT]));
      Path mount = Path.of(unescaped(before[MOUNT_POINT]));
      List<String> names =
          switch (after[0]) {
            case "cgroup2" -> List.of(V2);
            case "cgroup" -> List.of(after[2].split(","));
            default -> List.of();
          };
      for (String name : names) {
        place(root, mount, groups, name).ifPresent(place -> places.putIfAbsent(name, place));
      }
    }
    return places;
  }

  /// Locates this process's cgroup under a mount, or returns empty if it is outside the mounted
  /// part of the hierarchy. For example, if the cgroup `/docker/x` is mounted at `/sys/fs/cgroup`,
  /// then the cgroup `/docker/x/a` is at `/sys/fs/cgroup/a`.
  ///
  /// @param root the cgroup that is mounted at `mount`, which is `/` for the whole hierarchy
  /// @param groups the contents of `/proc/self/cgroup`
  private static Optional<Place> place(Path root, Path mount, String groups, String controller) {
    return group(groups, controller)
        .filter(group -> group.startsWith(root))
        .map(group -> new Place(mount, mount.resolve(root.relativize(group)).normalize(), group));
  }

  /// Finds this process's cgroup in `/proc/self/cgroup`, whose lines look like `4:cpu,cpuacct:/a`
  /// for version 1 and `0::/a` for version 2. An empty `controller` selects version 2.
  private static Optional<Path> group(String groups, String controller) {
    for (String line : groups.lines().toList()) {
      String[] fields = line.split(":", 3);
      if (fields.length == 3
          && (controller.isEmpty()
              ? fields[0].equals("0")
              : List.of(fields[1].split(",")).contains(controller))) {
        return Optional.of(Path.of(fields[2]));
      }
    }
    return Optional.empty();
  }

  /// Decodes blanks and similar characters, which are written as a backslash and three octal
  /// digits.
  private static String unescaped(String text) {
    return OCTAL
        .matcher(text)
        .replaceAll(match ->
            Matcher.quoteReplacement(String.valueOf((char) Integer.parseInt(match.group(1), 8))));
  }
}
