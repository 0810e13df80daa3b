package dev.millrace.mount;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import dev.millrace.base.Clock;
import dev.millrace.base.MillraceException;
import dev.millrace.model.FileAttributes;
import dev.millrace.mount.StoredFolder.Found;
import java.io.OutputStream;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.time.Instant;
import java.util.Objects;
import java.util.Optional;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;

/// A file that programs have open. All its handles share it, as they share the kernel's pages. It
/// shows the version that the first of them found. The first change copies that version into a
/// [Spool], and storing the spool makes a new version. Thread-safe.
final class OpenFile {
  private static final int USUAL_MODE = 0644;

  /// What all open files of a mount use.
  ///
  /// @param scratch the folder for spools
  record Tools(StoredFolder store, BlockCache cache, Path scratch, Clock clock) {}

  /// How the file differs from the store.
  private enum State {
    /// Not at all.
    STORED,
    /// It was created or emptied, and nothing was written yet.
    BEGUN,
    WRITTEN,
    /// It was written, and a program was told that storing it failed.
    FAILED
  }

  /// What `stat` needs. It has no lock, because a put holds that for long.
  private record Facts(long sizeBytes, long createdMillis, FileAttributes attributes) {}

  private final Tools tools;
  private volatile Facts facts;
  private volatile State state = State.STORED;

  /// Null after the file was removed.
  private volatile @Nullable String path;

  /// Null for a new file.
  private final FileTree.@Nullable Handle version;

  /// The stored version from which `version` reads. Null for a new file.
  private volatile Found.@Nullable File source;

  private volatile @Nullable Spool spool;

  @GuardedBy("this")
  private int writers;

  private OpenFile(Tools tools, String path, Facts facts, Found.@Nullable File stored) {
    this.tools = tools;
    this.path = path;
    this.facts = facts;
    this.source = stored;
    this.version = stored == null ? null : tools.cache().open(stored.sizeBytes(), this::fetch);
  }

  private void fetch(long offset, long length, OutputStream sink) {
    tools.store().read(Objects.requireNonNull(source), offset, length, sink);
  }

  static OpenFile of(Tools tools, String path, Found.File file) {
    var facts = new Facts(file.sizeBytes(), file.createdMillis(), file.attributes());
    return new OpenFile(tools, path, facts, file);
  }

  /// A file that the store does not have yet. The caller calls [#empty].
  static OpenFile created(Tools tools, String path, int mode) {
    FileAttributes attributes =
        new FileAttributes(FileAttributes.Kind.FILE, Optional.empty(), Optional.of(mode), false);
    return new OpenFile(tools, path, new Facts(0, 0, attributes), null);
  }

  static Entry entry(long sizeBytes, long createdMillis, FileAttributes attributes) {
    return new Entry(
        attributes.link() ? Entry.Kind.LINK : Entry.Kind.FILE,
        sizeBytes,
        attributes.modified().orElseGet(() -> Instant.ofEpochMilli(createdMillis)),
        attributes.link() ? FileAttributes.MODE_BITS : attributes.mode().orElse(USUAL_MODE));
  }

  Entry entry() {
    Facts now = facts;
    return entry(now.sizeBytes(), now.createdMillis(), now.attributes());
  }

  boolean removed() {
    return path == null;
  }

  /// Whether it has changes that the store lacks.
  boolean unsaved() {
    return state != State.STORED && !removed();
  }

  /// Absent after the file was removed.
  Optional<String> path() {
    return Optional.ofNullable(path);
  }

  /// Reads from a copy of its version from now on. In an unversioned bucket, a rename or a change
  /// of attributes destroys the original.
  void copied(Found.File original, Found.File copy) {
    Found.File known = source;
    if (known != null && known.ref().equals(original.ref())) {
      source = copy;
    }
  }

  void moveTo(String other) {
    path = other;
  }

  /// From now on the file is not stored any more. Programs can still read and write it.
  ///
  /// @param inStore deletes the stored file
  synchronized void remove(Runnable inStore) {
    if (!removed()) {
      inStore.run();
      path = null;
    }
  }

  void read(ByteBuffer target, long offset) {
    Spool changed = spool;
    if (changed != null) {
      changed.read(target, offset);
    } else if (version != null) {
      version.read(target, offset);
    }
  }

  synchronized void write(ByteBuffer source, long offset) {
    long end = offset + source.remaining();
    spool(facts.sizeBytes()).write(source, offset);
    changed(Math.max(end, facts.sizeBytes()), State.WRITTEN);
  }

  synchronized void resize(long sizeBytes) {
    if (sizeBytes != facts.sizeBytes()) {
      spool(Math.min(sizeBytes, facts.sizeBytes())).resize(sizeBytes);
      changed(sizeBytes, State.WRITTEN);
    }
  }

  /// Empties the file when it is opened.
  synchronized void empty() {
    spool(0).resize(0);
    changed(0, State.BEGUN);
  }

  /// @param keptBytes how much of the version a new spool gets
  @GuardedBy("this")
  private Spool spool(long keptBytes) {
    Spool known = spool;
    if (known != null) {
      return known;
    }
    Spool made = new Spool(tools.scratch());
    try {
      ByteBuffer block = ByteBuffer.allocate((int) Math.min(keptBytes, BlockCache.BLOCK_BYTES));
      for (long at = 0; at < keptBytes; at += block.capacity()) {
        read(block.clear(), at);
        made.write(block.flip(), at);
      }
    } catch (RuntimeException e) {
      made.close();
      throw e;
    }
    spool = made;
    return made;
  }

  @GuardedBy("this")
  private void changed(long sizeBytes, State now) {
    long millis = tools.clock().currentMillis();
    FileAttributes attributes =
        new FileAttributes(
            FileAttributes.Kind.FILE,
            Optional.of(Instant.ofEpochMilli(millis)),
            facts.attributes().mode(),
            false);
    facts = new Facts(sizeBytes, millis, attributes);
    state = now;
  }

  /// Changes the time or the mode.
  ///
  /// @param inStore does the same to the stored file. It runs unless a put is still to come
  synchronized void change(UnaryOperator<FileAttributes> change, Runnable inStore) {
    if (state == State.STORED && !removed()) {
      inStore.run();
    }
    facts = new Facts(facts.sizeBytes(), facts.createdMillis(), change.apply(facts.attributes()));
  }

  /// Stores what was written. A file that is only begun waits, because a shell closes a descriptor
  /// between opening `> file` and the first write. That must not publish an empty version.
  synchronized void flush() {
    if (state != State.BEGUN) {
      store();
    }
  }

  synchronized void addWriter() {
    writers++;
  }

  synchronized boolean hasWriters() {
    return writers > 0;
  }

  /// After the last writer, stores what no program has flushed. What a program saw fail is not
  /// tried again.
  synchronized void removeWriter() {
    writers--;
    if (writers == 0 && state != State.FAILED) {
      store();
    }
  }

  /// Stores the file if it has changed.
  synchronized void store() {
    String at = path;
    Spool bytes = spool;
    if (state == State.STORED || at == null || bytes == null) {
      return;
    }
    try {
      tools.store().store(at, facts.sizeBytes(), facts.attributes(), bytes::stream);
      state = State.STORED;
    } catch (MillraceException e) {
      state = State.FAILED;
      throw new MillraceException(
          e.code(), tools.store().name(at) + " could not be stored: " + e.getMessage(), e);
    }
  }

  void close() {
    if (version != null) {
      version.close();
    }
    Spool changed = spool;
    if (changed != null) {
      changed.close();
    }
  }
}
