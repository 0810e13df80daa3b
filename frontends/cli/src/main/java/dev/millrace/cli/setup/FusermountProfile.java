package dev.millrace.cli.setup;

import dev.millrace.base.MillraceException;
import dev.millrace.local.LocalErrors;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.util.Optional;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/// Extends the AppArmor profile with which Ubuntu 25.04 and later restrict FUSE mounts to a few
/// folders. The rules go into the profile's file of local additions, which survives upgrades.
///
/// @param root the root of the file system, which is `/` except in tests
public record FusermountProfile(Path root, SystemTools tools) {
  private static final String RULES =
      """
      # Added by 'millrace setup --apparmor'.
      mount fstype=fuse.millrace options=(ro,nosuid,nodev) -> "%1$s/**/",
      mount fstype=fuse.millrace options=(rw,nosuid,nodev) -> "%1$s/**/",
      umount "%1$s/**/",
      """;

  /// Allows a worker's FUSE mounts if that is needed and the administrator asked for it, and
  /// otherwise only suggests it.
  ///
  /// @param home the node's home, which must exist
  /// @return a message for the administrator, or empty if the machine needs no change
  public Optional<String> installOrSuggest(boolean installRequested, Path home) {
    Path folder = root.resolve("etc/apparmor.d");
    Path profile = folder.resolve("fusermount3");
    Path local = folder.resolve("local/fusermount3");
    // Nothing is needed if there is no such profile, AppArmor is off, or the profile is disabled.
    if (!Files.exists(profile)
        || !Files.exists(root.resolve("sys/kernel/security/apparmor"))
        || Files.exists(folder.resolve("disable/fusermount3"), LinkOption.NOFOLLOW_LINKS)) {
      return Optional.empty();
    }
    try {
      String before = Files.exists(local) ? Files.readString(local) : "";
      // A node that runs as root has its mounts in the last two folders.
      String missing =
          Stream.of(
                  NodeService.requireSafeInUnitFile(home.toRealPath()) + "/sandbox",
                  "/var/cache/millrace",
                  "/run/millrace")
              .map(RULES::formatted)
              .filter(rules -> !before.contains(rules))
              .collect(Collectors.joining());
      if (missing.isEmpty()) {
        return Optional.empty();
      }
      if (!installRequested) {
        return Optional.of(
            "AppArmor restricts FUSE mounts on this PC, so job inputs may be copied to disk unencrypted. Run 'sudo millrace setup --apparmor' to allow the node's mounts.");
      }
      if (!Files.readString(profile).contains("<local/fusermount3>")) {
        return Optional.of(
            "The node's FUSE mounts can't be allowed yet. Add the line 'include if exists <local/fusermount3>' inside the profile in %s, and run this command again."
                .formatted(profile));
      }
      Files.createDirectories(folder.resolve("local"));
      Files.writeString(local, before + "\n" + missing);
      try {
        tools.runOrFail("apparmor_parser", "-r", profile.toString());
      } catch (MillraceException e) {
        Files.writeString(local, before); // Otherwise the profile would fail at the next boot too.
        throw e;
      }
    } catch (IOException e) {
      throw LocalErrors.writing(local, e);
    }
    return Optional.of("The rules in " + local + " allow the node's FUSE mounts.");
  }
}
