package dev.millrace.recovery;

import dev.millrace.base.Clock;
import dev.millrace.base.ErrorCode;
import dev.millrace.base.MillraceException;
import dev.millrace.catalog.raft.CatalogFolder;
import dev.millrace.catalog.raft.RaftCatalog;
import dev.millrace.catalog.state.ReferencedChunkCheck;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;

/// Undoes a catalog restore or rebuild by reinstating the catalog that it replaced. The catalog
/// that was in use until now is kept as a replaced catalog in turn.
public final class CatalogRollback {
  private final RecoveryParts parts;
  private final CatalogLocation location;
  private final Clock expiryClock;

  /// @param expiryClock the clock that decides when copies of the catalog expire
  public CatalogRollback(RecoveryParts parts, Clock expiryClock) {
    this.parts = parts;
    this.location = parts.location();
    this.expiryClock = expiryClock;
  }

  /// Describes the catalog that was reinstated.
  ///
  /// @param name its former folder name
  /// @param versions the number of versions whose bytes still exist
  /// @param withoutBytes the number of versions whose bytes have been freed in the meantime
  /// @param access a message about what happened to accounts, credentials and links, if there are
  ///   any
  public record Result(String name, long versions, long withoutBytes, Optional<String> access) {}

  /// Verifies a replaced catalog, stores a backup copy of it in the volumes so that a later restore
  /// picks it as the newest, and reinstates it.
  ///
  /// @param name the name of its folder, or empty for the most recently replaced catalog
  /// @throws MillraceException NO_SUCH_FILE if there is no such catalog, or CORRUPT_CATALOG or
  ///   CORRUPT_LOG if it is damaged. The catalog in use is then kept
  public Result reinstate(Optional<String> name) {
    // Called only for its exceptions, for example if a newer release wrote the catalog in use.
    var _ = IntactCatalog.find(parts.config(location.catalog()));
    Path folder = find(name);
    // The catalog gets a generation number (a "life") above that of every other catalog and backup
    // copy, so that its backups sort as the newest. The 0 and the empty callback say that there are
    // no other nodes to take into account.
    long life = new CatalogRecovery(parts, 0, () -> {}).nextLife();
    if (CatalogFolder.lineage(folder).isEmpty()) {
      throw new MillraceException(
          ErrorCode.CORRUPT_CATALOG,
          "catalog " + folder + ": it has no identity: it can't be put back");
    }
    CatalogFolder.setGeneration(folder, life);
    ReferencedChunkCheck.Count count;
    Optional<String> access;
    try (RaftCatalog catalog = RaftCatalog.open(parts.config(folder))) {
      catalog.verify();
      access = parts.reapplyErasuresAndRevocations(catalog, true);
      count =
          catalog.read(view ->
              ReferencedChunkCheck.count(view, chunk -> parts.disks().stat(chunk).isPresent()));
      // Store the backup copy. The copier runs only once, so its count of catalog changes is a
      // constant 0.
      new CatalogCopier(
              new CatalogCopier.Places(
                  catalog, catalog, parts.contents().apply(catalog), parts.ids()),
              parts.clock(),
              expiryClock,
              () -> 0,
              location.freshFolder(".copy"))
          .step();
    }
    try {
      location.install(folder, life);
    } catch (IOException e) {
      throw CatalogLocation.failed(e);
    }
    return new Result(
        String.valueOf(folder.getFileName()), count.versions(), count.withoutBytes(), access);
  }

  private Path find(Optional<String> name) {
    List<Path> replaced = location.replacedCatalogs();
    if (replaced.isEmpty()) {
      throw new MillraceException(
          ErrorCode.NO_SUCH_FILE,
          "catalog %s: it hasn't replaced another catalog: there is nothing to undo"
              .formatted(location.catalog()));
    }
    if (name.isEmpty()) {
      return replaced.getLast();
    }
    List<String> names = replaced.stream().map(it -> String.valueOf(it.getFileName())).toList();
    if (!names.contains(name.get())) {
      throw new MillraceException(
          ErrorCode.NO_SUCH_FILE,
          "catalog '%s': no replaced catalog has this name: use one of %s"
              .formatted(name.get(), String.join(", ", names)));
    }
    return replaced.get(names.indexOf(name.get()));
  }
}
