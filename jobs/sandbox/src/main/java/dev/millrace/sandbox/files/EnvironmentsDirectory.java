package dev.millrace.sandbox.files;

import dev.millrace.sandbox.os.Folders;
import java.io.File;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Manages the folder in which a sandbox keeps unpacked software environments, one subfolder for
/// each. Thread-safe.
public final class EnvironmentsDirectory {
  private static final Logger LOG = LoggerFactory.getLogger(EnvironmentsDirectory.class);
  private static final String SUFFIX = "-environments";

  /// The script that deletes environments. A node has two seconds to stop, and deleting one
  /// environment can take longer, so a separate process does it and may outlive the node.
  private static final String REMOVE_SCRIPT =
      "trap '' HUP INT TERM; rm -rf -- \"$@\" || { chmod -R u+rwx -- \"$@\"; rm -rf -- \"$@\"; }";

  private static final long REMOVE_WAIT_MILLIS = 500;

  private final ExposedFiles exposedFiles;
  private final Path folder;

  /// Removes any environments that an earlier process left behind.
  public EnvironmentsDirectory(ExposedFiles exposedFiles) {
    this.exposedFiles = exposedFiles;
    this.folder = Path.of(exposedFiles.folder() + SUFFIX);
    Folders.remove(folder);
  }

  /// Creates a folder for `Sandbox.newEnvironmentFolder`, with a name that no earlier process has
  /// used.
  public Path newFolder() throws IOException {
    // NOLINT: programs execute these files, so they can't be encrypted; the worker deletes them
    Path created = Files.createTempDirectory(exposedFiles.ensureSiblingFolder(SUFFIX), "");
    exposedFiles.giveToSandboxUser(created);
    return created;
  }

  /// Removes all environments.
  ///
  /// @return false if the removal hasn't finished
  public boolean clear() {
    File[] all = Objects.requireNonNullElse(folder.toFile().listFiles(), new File[0]);
    try {
      if (all.length > 0) {
        List<String> words = new ArrayList<>(List.of("/bin/sh", "-c", REMOVE_SCRIPT, "sh"));
        Stream.of(all).map(File::toString).forEach(words::add);
        var builder =
            new ProcessBuilder(words)
                .redirectErrorStream(true)
                .redirectOutput(ProcessBuilder.Redirect.DISCARD);
        builder.environment().put("PATH", "/usr/bin:/bin");
        if (!builder.start().waitFor(REMOVE_WAIT_MILLIS, TimeUnit.MILLISECONDS)) {
          return false;
        }
      }
      Files.deleteIfExists(folder);
      return true;
    } catch (IOException e) {
      LOG.warn("event=sandbox-file-stays folder={} reason=\"{}\"", folder, e.getMessage());
    } catch (InterruptedException _) {
      Thread.currentThread().interrupt();
    }
    return false;
  }
}
