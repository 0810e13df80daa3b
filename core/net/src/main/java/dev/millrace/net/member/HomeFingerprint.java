package dev.millrace.net.member;

import static java.nio.charset.StandardCharsets.UTF_8;

import dev.millrace.wire.peer.Codec;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Collections;
import java.util.List;
import java.util.stream.Stream;

/// Identifies a node's home (its data directory) well enough to distinguish it from a copy. The
/// fingerprint survives a reboot, a new address and a new container.
///
/// Neither the machine id nor the address would do: a copied disk keeps its machine id, and a
/// restarted container gets a new address.
///
/// @param folder the folder's inode and path, which change when the files are copied; empty if
///   unknown
/// @param cards the permanent MAC addresses of the network cards, which differ when a disk image is
///   copied to another machine. A container has none
record HomeFingerprint(String folder, List<String> cards) {
  /// The file has a line for the folder, and one for each card.
  static final Codec<HomeFingerprint> FILE =
      new Codec<>(
          it -> (it.folder + "\n" + String.join("\n", it.cards)).getBytes(UTF_8),
          bytes -> {
            String text = new String(bytes, UTF_8);
            return new HomeFingerprint(
                text.lines().findFirst().orElse(""), text.lines().skip(1).toList());
          });

  static HomeFingerprint of(Path folder) {
    return of(folder, Path.of("/sys/class/net"));
  }

  static HomeFingerprint of(Path folder, Path interfaces) {
    try (Stream<Path> all = Files.list(interfaces)) {
      return new HomeFingerprint(
          identify(folder), all.flatMap(HomeFingerprint::permanentAddress).toList());
    } catch (IOException _) {
      return new HomeFingerprint(identify(folder), List.of());
    }
  }

  private static String identify(Path folder) {
    try {
      return Files.getAttribute(folder, "unix:ino") + " " + folder.toRealPath().toUri();
    } catch (IOException _) {
      return "";
    }
  }

  /// Returns an interface's MAC address if it is built into the hardware. In Linux's sysfs, only a
  /// real card has a `device` entry, and an `addr_assign_type` of 0 marks a permanent address.
  private static Stream<String> permanentAddress(Path card) {
    try {
      return Files.exists(card.resolve("device"))
              && Files.readString(card.resolve("addr_assign_type")).strip().equals("0")
          ? Files.readString(card.resolve("address")).strip().lines()
          : Stream.empty();
    } catch (IOException _) {
      return Stream.empty();
    }
  }

  /// Whether the two are known to be different folders, or on different machines.
  boolean definitelyDiffersFrom(HomeFingerprint other) {
    return (!folder.isEmpty() && !other.folder.isEmpty() && !folder.equals(other.folder))
        || (!cards.isEmpty() && !other.cards.isEmpty() && Collections.disjoint(cards, other.cards));
  }
}
