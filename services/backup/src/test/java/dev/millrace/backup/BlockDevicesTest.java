package dev.millrace.backup;

import static java.nio.file.StandardOpenOption.APPEND;
import static java.nio.file.StandardOpenOption.CREATE;
import static org.assertj.core.api.Assertions.assertThat;

import dev.millrace.testkit.Seeds;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Collections;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Random;
import java.util.Set;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// Builds imitations of sysfs and the mount table.
final class BlockDevicesTest {
  private final Random random = new Random(Seeds.seed("BlockDevicesTest"));
  @TempDir Path root;
  private int names;

  @Test
  void foldersShareADiskExactlyWhenTheirLayersLeadToOne() throws IOException {
    for (int round = 0; round < 40; round++) {
      Set<Integer> ofTarget = new HashSet<>();
      Set<Integer> ofStore = new HashSet<>();
      Path target = fileSystem(3, ofTarget).resolve("not/created");
      assertThat(share(target, fileSystem(2, ofStore), fileSystem(1, ofStore)))
          .contains(!Collections.disjoint(ofTarget, ofStore));
    }
  }

  @Test
  void separateDisksAreNeverAssumed() throws IOException {
    Path store = fileSystem(0, new HashSet<>());
    Path overlay = mount("0:900", "overlay overlay");
    assertThat(share(store, overlay)).isEmpty();
    assertThat(share(overlay, store)).isEmpty();
    assertThat(share(overlay.resolve("backup"), overlay)).contains(true);
    assertThat(share(mount("0:901", "nfs4 nas:/backup"), overlay)).contains(false);
    assertThat(share(mount("0:902", "zfs tank/a"), mount("0:903", "zfs tank/b"))).contains(true);
    assertThat(share(Files.createSymbolicLink(overlay.resolve("link"), store), store))
        .contains(true);
  }

  private Optional<Boolean> share(Path target, Path... store) {
    return new BlockDevices(root).shareDisk(target.toString(), List.of(store));
  }

  private Path fileSystem(int layers, Set<Integer> disks) throws IOException {
    Path device = device(layers, disks);
    int id = names++;
    if (random.nextBoolean()) {
      link("sys/dev/block", "8:" + id, device);
      return mount("8:" + id, "ext4 /dev/root");
    }
    String name = String.valueOf(device.getFileName());
    link("sys/class/block", name, device);
    link("dev/mapper", "volume" + id, folder("dev/" + name));
    link("sys/fs/btrfs/" + id + "/devices", name, device);
    link("sys/fs/btrfs/" + id + "/devices", "second", device(0, disks));
    return mount("0:" + id, "btrfs /dev/mapper/volume" + id);
  }

  /// A partition, a loop device, or a device such as a logical volume that is built on others.
  private Path device(int layers, Set<Integer> disks) throws IOException {
    String path = "sys/devices/virtual" + names++;
    switch (layers == 0 ? 0 : random.nextInt(3)) {
      case 0 -> {
        int disk = random.nextInt(20);
        disks.add(disk);
        path = "sys/devices/disk" + disk + "/part" + names++;
        Files.createFile(folder(path).resolve("partition"));
      }
      case 1 ->
          Files.writeString(
              folder(path + "/loop").resolve("backing_file"),
              fileSystem(layers - 1, disks) + "/image\n");
      default -> {
        for (int i = random.nextInt(2); i < 2; i++) {
          link(path + "/slaves", "below" + i, device(layers - 1, disks));
        }
      }
    }
    return folder(path);
  }

  private Path mount(String number, String typeAndSource) throws IOException {
    Path point = folder("my disk " + names++);
    String escaped = point.toString().replace(" ", "\\040");
    Files.writeString(
        folder("proc/self").resolve("mountinfo"),
        "2 1 %s / %s rw shared:1 - %s rw\n".formatted(number, escaped, typeAndSource),
        CREATE,
        APPEND);
    return point;
  }

  private void link(String folder, String name, Path target) throws IOException {
    Files.createSymbolicLink(folder(folder).resolve(name), target);
  }

  private Path folder(String path) throws IOException {
    return Files.createDirectories(root.resolve(path)).toRealPath();
  }
}
