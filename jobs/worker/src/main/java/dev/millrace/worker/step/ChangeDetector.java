package dev.millrace.worker.step;

import dev.millrace.base.ByteUnits;
import dev.millrace.base.ErrorCode;
import dev.millrace.base.Limits;
import dev.millrace.base.MillraceException;
import dev.millrace.base.Text;
import dev.millrace.model.FileAttributes;
import dev.millrace.model.ObjectKey;
import dev.millrace.model.Step;
import dev.millrace.model.catalog.CatalogCommand.PublishFiles;
import dev.millrace.model.task.StepReport.Copied;
import dev.millrace.mount.Entry;
import dev.millrace.worker.scratch.TreeEntry;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/// Finds what a workflow step's command changed, by comparing its writable binds (the stored files
/// and folders mounted in its container) with the `Snapshot` from before it ran. Only the final
/// state counts, so a temporary file that was removed again is no change. Named pipes and sockets
/// can't be stored, and are left out. Not thread-safe.
///
/// The store has no real folders. A folder exists while there is a key below it, so it needs a
/// marker (a key ending in `/`) only if it is empty or has an unusual mode. For example, after `mv
/// a/x y`, the changes are a copy of `a/x` to `y`, the removal of `a/x`, and the new marker `a/` if
/// `a` is now empty.
final class ChangeDetector {
  /// How much inline content a step may rename, link or change the attributes of. Every master
  /// holds it in memory twice during the commit, and would crash if it didn't fit. This worker's
  /// heap stands in for the masters', whose size it doesn't know.
  static final long MAX_COPIED_INLINE_BYTES = Runtime.getRuntime().maxMemory() / 6;

  /// A file, link or folder marker whose bytes must be stored. In contrast, a `Copied` file reuses
  /// the bytes of a version that is already stored.
  record NewFile(ObjectKey key, TreeEntry content, FileAttributes attributes) {}

  private final List<NewFile> newFiles = new ArrayList<>();
  private final List<Copied> copied = new ArrayList<>();
  private final Set<ObjectKey> removed = new LinkedHashSet<>();

  /// The keys of all entries in `newFiles` and `copied`.
  private final Set<ObjectKey> writtenKeys = new HashSet<>();

  private final Set<String> mountPoints;
  private final long maxCopiedInlineBytes;
  private long copiedInlineBytes;

  /// @param mountPoints the paths of all binds and temporary folders. Each hides whatever the
  ///   enclosing bind has at that path
  ChangeDetector(Set<String> mountPoints, long maxCopiedInlineBytes) {
    this.maxCopiedInlineBytes = maxCopiedInlineBytes;
    this.mountPoints = mountPoints;
  }

  List<NewFile> newFiles() {
    return newFiles;
  }

  List<Copied> copied() {
    return copied;
  }

  /// Returns the keys to remove. If the command wrote a key through one bind and removed it through
  /// another, the write wins, and the key is not in this list.
  List<ObjectKey> removed() {
    return removed.stream().filter(key -> !writtenKeys.contains(key)).toList();
  }

  /// Adds the changes to one writable bind.
  ///
  /// @throws MillraceException INVALID_KEY, TOO_LARGE, BAD_INPUT
  void add(Step.Bind bind, TreeEntry before, TreeEntry after) {
    if (bind.isFolder()) {
      compareFolder(
          bind.path(), bind.key(), (Snapshot.Folder) before, after, /* isBindRoot= */ true);
    } else {
      var _ = compare(bind.path(), bind.key(), before, after);
    }
  }

  /// Records the changes at one path, and returns whether a file or folder exists there afterwards.
  ///
  /// @param path the path in the container
  /// @param key the corresponding key in the store, without a final slash
  /// @param before what was there before the command, or null if there was nothing
  /// @param after what is there now, or null if there is nothing
  private boolean compare(
      String path, String key, @Nullable TreeEntry before, @Nullable TreeEntry after) {
    Entry.Kind kind = after == null ? null : after.kind();
    boolean isFile = kind == Entry.Kind.FILE || kind == Entry.Kind.LINK;
    // First record the removal of a stored folder or file (`PinnedFile`) that is gone or has been
    // replaced by the other kind. Then record what is there now.
    if (before instanceof Snapshot.Folder folder && kind != Entry.Kind.FOLDER) {
      removeFolder(key + "/", folder);
    } else if (before instanceof Snapshot.PinnedFile && !isFile) {
      removed.add(new ObjectKey(key));
    }
    if (after != null && isFile) {
      compareFile(new ObjectKey(key), before, after);
    } else if (after != null && kind == Entry.Kind.FOLDER) {
      Snapshot.Folder folder = before instanceof Snapshot.Folder old ? old : null;
      compareFolder(path, key + "/", folder, after, /* isBindRoot= */ false);
    }
    return isFile || kind == Entry.Kind.FOLDER;
  }

  private void removeFolder(String prefix, Snapshot.Folder folder) {
    if (folder.hasMarker()) {
      removed.add(new ObjectKey(prefix));
    }
    // The container path is only used for folders that still exist, so it can be empty here.
    folder
        .children()
        .forEach((name, child) -> compare(/* path= */ "", prefix + name, child, /* after= */ null));
  }

  /// Records a file or link that exists after the command. If it has the bytes of a stored file
  /// (its `storedEquivalent`), it is a copy of that version, and otherwise a new file. Nothing is
  /// recorded for a stored file that is still in its place with the same attributes.
  private void compareFile(ObjectKey key, @Nullable TreeEntry before, TreeEntry after) {
    FileAttributes attributes = attributes(after.entry());
    if (after.storedEquivalent().orElse(null) instanceof Snapshot.PinnedFile source) {
      if (!source.equals(before) || !attributes.equals(attributes(source.entry()))) {
        recordWrittenKey(key);
        countCopy(source.sizeBytes());
        copied.add(new Copied(key, source.version(), attributes));
      }
    } else {
      recordWrittenKey(key);
      newFiles.add(new NewFile(key, after, attributes));
    }
  }

  /// Records the changes in a folder and below it. A folder that is still equivalent to its stored
  /// original is skipped.
  ///
  /// A marker is written in these cases:
  ///
  /// - The folder's mode has changed or, for a new folder, isn't the default.
  /// - The folder is empty and has a marker, but its modification time has changed.
  /// - The folder is empty and has no marker, except for a bind's root that was empty before too.
  ///
  /// @param isBindRoot whether this is the bound folder itself, which may not have existed before
  private void compareFolder(
      String path,
      String prefix,
      Snapshot.@Nullable Folder before,
      TreeEntry after,
      boolean isBindRoot) {
    if (before != null && after.storedEquivalent().equals(Optional.of(before))) {
      return;
    }
    if (!prefix.isEmpty()) {
      var _ = new ObjectKey(prefix); // Rejects a key that is too long, which limits the recursion.
    }
    Map<String, ? extends TreeEntry> old = before == null ? Map.of() : before.children();
    Entry entry = after.entry();
    Map<String, ? extends TreeEntry> current = after.children();
    Set<String> names = new TreeSet<>(old.keySet());
    names.addAll(current.keySet());
    boolean hasChildren = false;
    for (String name : names) {
      // If another mount hides this name, whatever the store has there stays as it is.
      hasChildren |=
          mountPoints.contains(path + "/" + name)
              ? old.containsKey(name)
              : compare(path + "/" + name, prefix + name, old.get(name), current.get(name));
    }
    int oldMode = before == null ? Snapshot.FOLDER_MODE : before.entry().mode();
    boolean needsMarker = (entry.mode() & FileAttributes.MODE_BITS) != oldMode;
    if (!hasChildren && before != null && before.hasMarker()) {
      needsMarker |= !entry.modified().equals(before.entry().modified());
    } else if (!hasChildren) {
      needsMarker |= !isBindRoot || !old.isEmpty();
    }
    if (needsMarker && !prefix.isEmpty() && !writtenKeys.contains(new ObjectKey(prefix))) {
      recordWrittenKey(new ObjectKey(prefix));
      newFiles.add(new NewFile(new ObjectKey(prefix), after, attributes(entry)));
    }
  }

  private void countCopy(long sizeBytes) {
    copiedInlineBytes += sizeBytes <= Limits.INLINE_BYTES ? sizeBytes : 0;
    if (copiedInlineBytes > maxCopiedInlineBytes) {
      throw new MillraceException(
          ErrorCode.TOO_LARGE,
          "step: it renamed, linked or touched more than %s in files of up to 4 KiB: do that in several steps or with 'millrace mv', or give all nodes a larger heap"
              .formatted(ByteUnits.format(maxCopiedInlineBytes)));
    }
  }

  private void recordWrittenKey(ObjectKey key) {
    if (!writtenKeys.add(key)) {
      throw new MillraceException(
          ErrorCode.BAD_INPUT,
          "file '%s': the step changed it through two different binds: bind it only once"
              .formatted(Text.printable(key.value())));
    }
    if (writtenKeys.size() > PublishFiles.FILES) {
      throw NewFileLimit.exceeded();
    }
  }

  private static FileAttributes attributes(Entry entry) {
    boolean link = entry.kind() == Entry.Kind.LINK;
    return new FileAttributes(
        link ? FileAttributes.Kind.LINK : FileAttributes.Kind.FILE,
        Optional.of(entry.modified()),
        link ? Optional.empty() : Optional.of(entry.mode() & FileAttributes.MODE_BITS),
        /* sparse= */ false);
  }
}
