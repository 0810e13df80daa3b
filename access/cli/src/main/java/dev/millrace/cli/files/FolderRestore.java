package dev.millrace.cli.files;

import dev.millrace.base.ErrorCode;
import dev.millrace.base.MillraceException;
import dev.millrace.cli.command.ObjectName;
import dev.millrace.cli.command.Parallel;
import dev.millrace.cli.command.Selected;
import dev.millrace.cli.command.Session;
import dev.millrace.cli.show.JsonOut;
import dev.millrace.cli.show.Printable;
import dev.millrace.cli.show.Shapes;
import dev.millrace.client.Files;
import dev.millrace.model.Listed;
import dev.millrace.model.ObjectInfo;
import dev.millrace.model.ObjectRef;
import java.time.Instant;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicLong;
import org.jspecify.annotations.Nullable;

/// One run of `restore` over many objects. It only adds versions and delete markers, so it can be
/// undone, and a second run changes nothing.
final class FolderRestore {
  private final Session session;
  private final Files files;
  private final Optional<Instant> at;
  private final boolean delete;
  private final boolean dryRun;
  private final AtomicLong restored = new AtomicLong();
  private final AtomicLong removed = new AtomicLong();
  private long newer;
  private @Nullable JsonOut json;

  /// @param at absent to restore the last version of each deleted object
  /// @param delete whether objects that did not exist at that time are removed
  FolderRestore(Session session, Optional<Instant> at, boolean delete, boolean dryRun) {
    this.session = session;
    this.files = session.millrace().files();
    this.at = at;
    this.delete = delete;
    this.dryRun = dryRun;
  }

  void run(Selected selected) {
    Iterator<Listed> listing = selected.list(files);
    if (!listing.hasNext()) {
      throw selected.nothing(files);
    }
    try (JsonOut out = session.json() ? JsonOut.array(session.out()) : null;
        Parallel parallel = new Parallel(session.stop())) {
      json = out;
      Listed next = listing.next();
      while (next != null) {
        Listed current = next;
        Optional<Listed> wanted = Optional.empty();
        while (next != null && next.key().equals(current.key())) {
          if (wanted.isEmpty() && isWanted(next)) {
            wanted = Optional.of(next);
          }
          next = listing.hasNext() ? listing.next() : null;
        }
        settle(selected, current, wanted.filter(version -> !version.deleteMarker()), parallel);
      }
      parallel.finish();
    }
    summarise();
  }

  /// Versions come newest first, and the first for which this holds is restored.
  private boolean isWanted(Listed version) {
    return at.map(time -> version.createdMillis() <= time.toEpochMilli())
        .orElse(!version.deleteMarker());
  }

  private void settle(
      Selected selected, Listed current, Optional<Listed> wanted, Parallel parallel) {
    if (wanted.isPresent()) {
      if (!same(current, wanted.get()) || mends(selected, current, wanted.get())) {
        start(parallel, () -> restore(selected, wanted.get(), current));
      }
    } else if (!current.deleteMarker() && delete) {
      start(parallel, () -> remove(selected, current));
    } else if (!current.deleteMarker()) {
      newer++;
    }
  }

  /// Whether the current version is lost, and the wanted one has the same bytes in other chunks.
  private boolean mends(Selected selected, Listed current, Listed wanted) {
    ObjectRef now = selected.ref(current);
    return !current.equals(wanted)
        && files.lost(List.of(now, selected.ref(wanted))).equals(List.of(now));
  }

  private static boolean same(Listed current, Listed wanted) {
    return !current.deleteMarker()
        && current.etag().equals(wanted.etag())
        && current.file().equals(wanted.file());
  }

  private void start(Parallel parallel, Runnable change) {
    if (dryRun) {
      change.run(); // in the listing's order
    } else {
      parallel.start(0, () -> attempt(change));
    }
  }

  /// A key that someone else changes meanwhile is reported, and the others are still restored.
  private void attempt(Runnable change) {
    try {
      session.each(List.of(change), Runnable::run);
    } catch (MillraceException e) {
      if (e.code() != ErrorCode.INPUT_CHANGED) {
        throw e;
      }
      session.report(e);
    }
  }

  private void restore(Selected selected, Listed version, Listed current) {
    if (dryRun) {
      would("restore", selected, version);
    } else {
      ObjectInfo made = files.restore(selected.ref(version), current.version());
      session.announce(made);
      print(Shapes.version(made));
    }
    restored.incrementAndGet();
  }

  private void remove(Selected selected, Listed current) {
    if (dryRun) {
      would("remove", selected, current);
    } else {
      print(
          Shapes.version(
              files.delete(selected.bucket(), current.key(), Optional.of(current.version()))));
    }
    removed.incrementAndGet();
  }

  private void would(String action, Selected selected, Listed version) {
    if (json == null) {
      ObjectName name = new ObjectName(selected.bucket(), version.key().value());
      session.out().line(Printable.of("would " + action + " " + name + " " + version.version()));
      return;
    }
    Map<String, Object> fields = new LinkedHashMap<>();
    fields.put("bucket", selected.bucket().value());
    fields.put("key", version.key().value());
    fields.put("version", version.version().toString());
    fields.put("action", action);
    fields.put("dryRun", true);
    print(fields);
  }

  private void print(Map<String, ? extends @Nullable Object> fields) {
    if (json != null) {
      json.element(fields);
    }
  }

  private void summarise() {
    if (!session.json()) {
      String restores =
          (dryRun ? "would restore " : "restored ") + Printable.count(restored.get(), "object");
      String removals = (dryRun ? ", remove " : ", removed ") + removed.get();
      session.out().line(restores + (delete ? removals : ""));
    }
    if (newer > 0) {
      session.remark(
          "left "
              + Printable.count(newer, "object")
              + " with no version from that time: add --delete to remove such objects");
    }
  }
}
