package dev.millrace.backup;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.InvalidPathException;
import java.nio.file.Path;
import java.util.Collections;
import java.util.HashSet;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/// Determines whether a backup would be on the same disk as the store, from the Linux mount table
/// and sysfs. It needs no privileges.
///
/// For example, `/backup` may be mounted from the logical volume `dm-1`, which is built on the
/// encrypted device `dm-0`, which is built on the partition `sda3` of the disk `sda`. A store on
/// `sda2` has another file system and another device number, but fails together with that backup.
///
/// Disks are traced during a backup rather than when the status is shown, because the mount point
/// of an unplugged USB disk is on the system disk.
///
/// @param root the folder that contains `proc`, `sys` and `dev`
record BlockDevices(Path root) {
  static final BlockDevices OF_THIS_MACHINE = new BlockDevices(Path.of("/"));

  private static final int MAX_LAYERS = 16;

  /// An octal escape in the mount table, such as `\040` for a space.
  private static final Pattern ESCAPE = Pattern.compile("\\\\([0-7]{3})");

  private static final Set<String> NETWORK_TYPES =
      Set.of("nfs", "nfs4", "cifs", "smb3", "ceph", "lustre", "fuse.sshfs", "fuse.glusterfs");

  /// A line of the mount table. See proc_pid_mountinfo(5). In this example, the number is `8:2`,
  /// the mount point is `/data`, and the type and source follow the `-`:
  ///
  /// ```
  /// 36 25 8:2 / /data rw,noatime shared:1 - ext4 /dev/sda2 rw
  /// ```
  ///
  /// @param number the device number, as `MAJOR:MINOR`
  private record Mount(String number, String point, String type, String source) {
    static Mount parse(String line) {
      List<String> fields = Stream.of(line.split(" ", -1)).map(Mount::unescape).toList();
      int separator = fields.indexOf("-");
      return new Mount(
          fields.get(2), fields.get(4), fields.get(separator + 1), fields.get(separator + 2));
    }

    private static String unescape(String field) {
      return ESCAPE
          .matcher(field)
          .replaceAll(
              it -> Matcher.quoteReplacement(Character.toString(Integer.parseInt(it.group(1), 8))));
    }
  }

  /// Whether a backup target shares a disk with any of the store's folders. Returns empty if that
  /// can't be determined, as for a container's overlay file system.
  ///
  /// @param target an S3 address, or a folder, which need not exist yet
  Optional<Boolean> shareDisk(String target, List<Path> store) {
    if (!target.startsWith("/")) {
      return Optional.of(false);
    }
    var ofTarget = new Trace(List.of(Path.of(target)));
    var ofStore = new Trace(store);
    boolean shared = !Collections.disjoint(ofTarget.layers, ofStore.layers);
    // A common layer proves that they share a disk. Finding none is only conclusive if the target
    // is on a network file system, or if both sides were traced all the way down.
    return shared || ofTarget.remote || (ofTarget.complete && ofStore.complete)
        ? Optional.of(shared)
        : Optional.empty();
  }

  /// Every file system, pool and device on which some folders depend.
  private final class Trace {
    final Set<String> layers = new HashSet<>();

    /// False if what lies below some layer couldn't be determined.
    boolean complete = true;

    /// Whether a network file system was found.
    boolean remote;

    Trace(List<Path> folders) {
      for (Path folder : folders) {
        try {
          addFile(folder.toAbsolutePath(), /* depth= */ 0);
        } catch (IOException | InvalidPathException _) {
          complete = false;
        }
      }
    }

    /// Adds the file system that contains `path`, and the devices below it.
    private void addFile(Path path, int depth) throws IOException {
      Mount mount = mountOf(path);
      layers.add("file system " + mount.number());
      Path byNumber = root.resolve("sys/dev/block").resolve(mount.number());
      if (NETWORK_TYPES.contains(mount.type())) {
        remote = true;
      } else if (mount.type().equals("zfs")) {
        layers.add("pool " + mount.source().split("/", 2)[0]);
        complete = false; // sysfs doesn't list the disks of a pool.
      } else if (Files.exists(byNumber)) {
        addDevice(byNumber, depth);
      } else if (mount.source().startsWith("/dev/")) {
        // btrfs makes up a device number that sysfs doesn't list, so look up the source by name. It
        // is only one of the file system's devices, so add the others from `sys/fs/btrfs`.
        String name = kernelName(mount.source());
        addDevice(root.resolve("sys/class/block").resolve(name), depth);
        for (Path fileSystem : children(root.resolve("sys/fs/btrfs"))) {
          if (Files.exists(fileSystem.resolve("devices").resolve(name))) {
            addDevices(fileSystem.resolve("devices"), depth);
          }
        }
      } else {
        complete = false;
      }
    }

    private void addDevices(Path folder, int depth) throws IOException {
      for (Path link : children(folder)) {
        addDevice(link, depth + 1);
      }
    }

    /// Adds a device and everything that it is built on: the devices in its `slaves` folder, the
    /// whole disk if it is a partition, and the backing file if it is a loop device.
    private void addDevice(Path link, int depth) throws IOException {
      if (depth > MAX_LAYERS) {
        throw new IOException("too many layers below " + link);
      }
      Path device = link.toRealPath();
      layers.add(device.toString());
      addDevices(device.resolve("slaves"), depth);
      if (Files.exists(device.resolve("partition"))) {
        addDevice(device.resolve(".."), depth + 1);
      }
      Path image = device.resolve("loop/backing_file");
      if (Files.exists(image)) {
        addFile(Path.of(Files.readString(image).strip()).toAbsolutePath(), depth + 1);
      }
    }
  }

  /// Resolves a name such as `/dev/mapper/root` to `dm-0`. A container may lack the device file.
  private String kernelName(String source) throws IOException {
    Path file = root.resolve(source.substring(1));
    return String.valueOf((Files.exists(file) ? file.toRealPath() : file).getFileName());
  }

  /// Returns the mount with the longest matching path. If several are mounted at one path, the last
  /// hides the others.
  private Mount mountOf(Path path) throws IOException {
    Path existing = path;
    while (!Files.exists(existing)) {
      existing = Objects.requireNonNull(existing.getParent());
    }
    String real = existing.toRealPath() + "/";
    return new String(Files.readAllBytes(root.resolve("proc/self/mountinfo")), UTF_8)
        .transform(Pattern.compile("\n")::splitAsStream)
        .filter(line -> line.contains(" - "))
        .map(Mount::parse)
        .filter(it -> it.point().equals("/") || real.startsWith(it.point() + "/"))
        .reduce((best, next) -> next.point().length() >= best.point().length() ? next : best)
        .orElseThrow(() -> new IOException("no mount contains " + path));
  }

  private static List<Path> children(Path folder) throws IOException {
    if (!Files.isDirectory(folder)) {
      return List.of();
    }
    try (Stream<Path> entries = Files.list(folder)) {
      return entries.toList();
    }
  }
}
