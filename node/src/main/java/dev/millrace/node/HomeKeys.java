package dev.millrace.node;

import dev.millrace.base.ErrorCode;
import dev.millrace.base.MillraceException;
import dev.millrace.home.Home;
import dev.millrace.home.HomeFiles;
import dev.millrace.wire.crypto.MasterKeys;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.SecureRandom;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/// Opens the master keys of a home (a node's data directory). They come from the variable
/// `MILLRACE_MASTER_KEYS` when it is set, and otherwise from the home's own file. The first start
/// of a new store creates that file. A master or gateway that joins a cluster fetches the keys from
/// the leader instead (see [KeyHolder]).
public final class HomeKeys {
  /// The environment variable that contains the lines of a key file, separated by commas.
  public static final String VARIABLE = "MILLRACE_MASTER_KEYS";

  private HomeKeys() {}

  /// Opens the master keys, creating them for a new home. A home that has a catalog but no keys
  /// doesn't get new ones, because they couldn't decrypt anything.
  ///
  /// @throws MillraceException KEY_MISSING, CONFIGURATION
  public static MasterKeys open(Home home, SecureRandom random) {
    boolean fresh = !Files.exists(home.catalog()) && !Files.exists(home.firstDisk());
    if (!fresh || Files.exists(home.masterKeys()) || System.getenv(VARIABLE) != null) {
      return openExisting(home, random);
    }
    HomeFiles.makePrivateFolder(home.folder().resolve("keys"));
    return MasterKeys.create(home.masterKeys(), random);
  }

  /// Opens the existing keys of a home.
  ///
  /// @throws MillraceException KEY_MISSING, CONFIGURATION
  static MasterKeys openExisting(Home home, SecureRandom random) {
    return find(home.folder(), random)
        .orElseThrow(() ->
            new MillraceException(
                ErrorCode.KEY_MISSING,
                "master key file %s: it is missing, and nothing in this home can be read without it: restore it, or set %s"
                    .formatted(home.masterKeys(), VARIABLE)));
  }

  /// Returns a home's master keys, or empty if it has none. The home doesn't have to be open.
  static Optional<MasterKeys> find(Path home, SecureRandom random) {
    @Nullable String value = System.getenv(VARIABLE);
    if (value != null && !value.isBlank()) {
      return Optional.of(MasterKeys.ofEnvironment(VARIABLE, value, random));
    }
    return Optional.of(Home.masterKeys(home))
        .filter(Files::exists)
        .map(file -> MasterKeys.load(file, random));
  }
}
