package dev.millrace.node;

import dev.millrace.base.Clock;
import dev.millrace.base.ErrorCode;
import dev.millrace.base.MillraceException;
import dev.millrace.cli.command.NodeAccess.LockTimeout;
import dev.millrace.client.Millrace;
import dev.millrace.client.login.Login;
import dev.millrace.home.Home;
import dev.millrace.home.HomeFiles;
import dev.millrace.model.JobFilter;
import dev.millrace.node.EmbeddedNode.Resume;
import dev.millrace.node.HomeOpener.Found;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import java.util.Optional;

/// Prepares a home (Millrace's data directory) for `millrace login`. After a login, commands go to
/// the remote server instead of the home's own store, so the login is refused if it would hide data
/// stored in the home.
final class LoginHome {
  private LoginHome() {}

  /// Prepares a home for a login, creating the folder if it is missing. An empty store, such as
  /// `millrace ls` creates, is allowed and left in place.
  ///
  /// @throws MillraceException PRECONDITION_FAILED
  static void prepare(Path folder, LockTimeout lockTimeout, Clock clock) {
    HomeFiles.makePrivateFolder(folder);
    // The home already has a login, so a new one hides nothing more.
    if (Files.exists(folder.resolve(Login.FILE))) {
      return;
    }
    // The home belongs to a cluster node, or contains the homes that `millrace local` created.
    if (Files.exists(Home.cluster(folder))
        || Files.exists(folder.resolve(GatewayDiscovery.LOCAL))) {
      throw refusal(folder, "it belongs to a cluster");
    }
    // A node creates the file `home` when it first uses a folder. Without it, there is no store.
    if (!Files.exists(folder.resolve("home"))) {
      return;
    }
    if (!(HomeOpener.openOrFindNode(folder, lockTimeout) instanceof Found.Own(Home home))) {
      throw refusal(folder, "a node is running on it");
    }
    try (Millrace node =
        EmbeddedNode.startInHome(home, Map.of(), Resume.WHEN_ASKED, clock, _ -> {})) {
      if (!node.files().buckets().isEmpty()
          || !node.jobs().list(JobFilter.ALL, Optional.empty(), 1).entries().isEmpty()) {
        throw refusal(folder, "it has buckets or jobs of its own");
      }
    }
  }

  private static MillraceException refusal(Path folder, String why) {
    return new MillraceException(
        ErrorCode.PRECONDITION_FAILED,
        "home %s: %s, and logging in would hide that store: set MILLRACE_HOME to a new folder, and log in there"
            .formatted(folder, why));
  }
}
