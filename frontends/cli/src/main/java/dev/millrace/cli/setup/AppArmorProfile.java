package dev.millrace.cli.setup;

import dev.millrace.base.MillraceException;
import dev.millrace.local.LocalErrors;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Optional;
import java.util.stream.Stream;

/// The AppArmor profile that bubblewrap needs to create namespaces on Ubuntu 24.04 and later.
public final class AppArmorProfile {
  private static final String BUBBLEWRAP = "/usr/bin/bwrap";

  private static final String TEXT =
      """
      # Written by 'millrace setup --apparmor'.
      abi <abi/4.0>,
      include <tunables/global>
      profile bwrap %s flags=(unconfined) {
        userns,
      }
      """
          .formatted(BUBBLEWRAP);

  private final Path root;
  private final SystemTools tools;

  /// @param root the root of the file system, which is `/` except in tests
  public AppArmorProfile(Path root, SystemTools tools) {
    this.root = root;
    this.tools = tools;
  }

  /// Installs the profile if it is needed and the administrator asked for it. Otherwise it is only
  /// suggested, because it lets every user of the machine create namespaces.
  ///
  /// @return a message for the administrator, or empty if the machine doesn't need the profile
  public Optional<String> installOrSuggest(boolean installRequested) {
    Path folder = root.resolve("etc/apparmor.d");
    Path file = folder.resolve("bwrap");
    // Nothing is needed if the kernel doesn't restrict namespaces, or bubblewrap has a profile.
    if (!text(root.resolve("proc/sys/kernel/apparmor_restrict_unprivileged_userns")).startsWith("1")
        || Stream.of(file, folder.resolve("bwrap-userns-restrict")).anyMatch(Files::exists)) {
      return Optional.empty();
    }
    if (!installRequested) {
      return Optional.of(
          "AppArmor blocks the full sandbox on this machine. Run 'sudo millrace setup --apparmor' to install a profile that lets bubblewrap create namespaces. The profile applies to all users.");
    }
    try {
      Files.writeString(file, TEXT);
      try {
        tools.runOrFail("apparmor_parser", "-r", file.toString());
      } catch (MillraceException e) {
        Files.delete(file); // Otherwise a retry would assume that it works.
        throw e;
      }
    } catch (IOException e) {
      throw LocalErrors.writing(file, e);
    }
    return Optional.of(
        "The profile " + file + " lets bubblewrap create the namespaces of the sandbox.");
  }

  private static String text(Path setting) {
    try {
      return Files.readString(setting);
    } catch (IOException _) {
      return ""; // The kernel has no such setting.
    }
  }
}
