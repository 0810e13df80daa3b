package dev.millrace.backup.snapshot;

import dev.millrace.backup.format.BlobIndex;
import dev.millrace.backup.format.IndexWriter;
import dev.millrace.backup.format.Pack;
import dev.millrace.backup.format.PackReader;
import dev.millrace.backup.format.PackWriter;
import dev.millrace.backup.format.Repository;
import dev.millrace.backup.format.Snapshots;
import java.nio.file.Path;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Mends a repository before a run. A file is written again from its parity. Where that is not
/// enough for a pack, its intact blobs move to a new one, and the run copies the others from the
/// store as if they were new.
final class Mending {

  private static final Logger LOG = LoggerFactory.getLogger(Mending.class);

  private Mending() {}

  /// Loads the index, after mending what a verification has noted and what loading meets.
  static BlobIndex loadMended(Repository repository, Path scratch, TaskProgress progress) {
    repository.target().discardPartial();
    List<String> noted = repository.notedDamage();
    BlobIndex index = loadAndComplete(repository, scratch, progress);
    Set<String> damaged = new TreeSet<>(noted);
    damaged.addAll(repository.damage().keySet());
    if (damaged.isEmpty()) {
      return index;
    }
    try (index) {
      LOG.warn("event=backup-mending files={}", damaged.size());
      mend(index, damaged, progress);
    }
    if (!noted.isEmpty()) {
      repository.clearNotedDamage();
    }
    return loadAndComplete(repository, scratch, progress);
  }

  /// Also writes an index file for the packs that have none.
  private static BlobIndex loadAndComplete(
      Repository repository, Path scratch, TaskProgress progress) {
    var newIndex = new IndexWriter(repository);
    BlobIndex index = BlobIndex.load(repository, scratch, progress::check, newIndex::add);
    try {
      newIndex.flush();
      return index;
    } catch (RuntimeException e) {
      index.close();
      throw e;
    }
  }

  private static void mend(BlobIndex index, Set<String> damaged, TaskProgress progress) {
    Repository repository = index.repository();
    var newIndex = new IndexWriter(repository);
    var reader = new PackReader(repository);
    var writer = new PackWriter(repository, newIndex);
    Set<String> left = new TreeSet<>(damaged);
    index.forEachPack(pack -> {
      if (damaged.contains(Pack.file(pack.id()))) {
        if (reader.mend(pack)) {
          left.remove(Pack.file(pack.id()));
        } else {
          reader.read(
              new BlobIndex.Selection(pack.id(), pack.fileBytes(), pack.blobs()), writer::add);
        }
      }
    });
    writer.flush();
    newIndex.flush();
    for (String file : left) {
      progress.requireSoleWriter();
      // A person decides about a snapshot that is lost: there may be a copy of its file.
      if (Pack.idOf(file).isPresent() || (!repository.mend(file) && !Snapshots.isSnapshot(file))) {
        repository.delete(file);
      }
    }
  }
}
