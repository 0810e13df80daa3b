package dev.millrace.mount;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;

/// The user and group IDs that own all files in a mount.
public record Owner(int user, int group) {
  public static Owner ofThisProcess() {
    Path self = Path.of("/proc/self");
    try {
      return new Owner(
          (int) Files.getAttribute(self, "unix:uid"), (int) Files.getAttribute(self, "unix:gid"));
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }
}
