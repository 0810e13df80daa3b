package dev.millrace.system.campaign;

import static java.nio.charset.StandardCharsets.UTF_8;

import dev.millrace.base.Clock;
import dev.millrace.base.ErrorCode;
import dev.millrace.base.MillraceException;
import dev.millrace.model.BucketName;
import dev.millrace.model.ObjectKey;
import dev.millrace.model.ObjectRef;
import dev.millrace.system.cluster.Server;
import dev.millrace.system.process.Cli;
import dev.millrace.testkit.Await;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.FileTime;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.concurrent.ConcurrentHashMap;
import org.jspecify.annotations.Nullable;

/// An instrument writes runs into a local folder, each with a marker at its end, and a `sync
/// --watch` process uploads them. A colleague deletes a stored file of each complete run. The
/// watcher is killed and restarted now and then.
final class WatcherWorkload implements Workload {
  private static final BucketName BUCKET = new BucketName("watched");
  private static final String MARKER = "done";
  private static final List<String> DATA = List.of("a", "images/b", "unwanted");
  private static final String DELETED = "done: deletion of a watched file";

  /// The watcher waits for up to five minutes before it retries a file.
  private static final Duration CATCH_UP_LIMIT = Duration.ofMinutes(10);

  private final Testbed testbed;
  private final Journal journal;
  private final Cli pc;
  private final Path folder;
  private final Map<String, String> localValues = new ConcurrentHashMap<>();
  private final Set<String> deleted = ConcurrentHashMap.newKeySet();
  private int writtenRuns;
  private int reviewedRuns;
  private boolean deletionPending;
  private volatile @Nullable Process watcher;

  WatcherWorkload(Testbed testbed) {
    this.testbed = testbed;
    this.journal = testbed.journal();
    this.pc = testbed.cluster().cli();
    this.folder = pc.work().resolve("instrument");
  }

  @Override
  public void prepare(Clients clients) throws Exception {
    testbed.createVersionedBucket(BUCKET.toString());
    Files.createDirectory(folder);
    restartWatcher();
    clients.repeat("instrument", 5000, this::writeRun);
    clients.repeat("colleague", 2000, _ -> deleteFromNextRun());
    clients.repeat("watcher restart", 90_000, _ -> restartWatcher());
  }

  private void restartWatcher() {
    Process previous = watcher;
    if (previous != null && !previous.isAlive()) {
      journal.violation("the watcher has exited with status " + previous.exitValue());
    }
    stopProcesses();
    try {
      watcher =
          pc.builder(
                  pc.words("sync", "--watch", "--settle=2s", "instrument", "mr://" + BUCKET + "/"))
              .redirectErrorStream(true)
              .redirectOutput(
                  ProcessBuilder.Redirect.appendTo(Server.logs().resolve("watcher.log").toFile()))
              .start();
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
    journal.note("the watcher starts");
  }

  private void writeRun(SplittableRandom random) {
    int run = writtenRuns++;
    DATA.forEach(name -> write(run + "/" + name, Contents.random(random)));
    write(run + "/" + MARKER, new byte[0]);
  }

  private void write(String path, byte[] bytes) {
    try {
      Path file = folder.resolve(path);
      Files.createDirectories(file.getParent());
      Files.write(file, bytes);
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
    localValues.put(path, Contents.md5(bytes));
  }

  /// A deletion that fails is repeated by the next call. Afterwards the local file gets a new
  /// modification time, which makes the watcher compare it with the store again.
  private void deleteFromNextRun() {
    if (!isStored(reviewedRuns + "/" + MARKER)) {
      return;
    }
    String path = reviewedRuns + "/" + DATA.getLast();
    deletionPending = true;
    if (isStored(path)) {
      var _ = testbed.client().files().delete(BUCKET, new ObjectKey(path));
    }
    deletionPending = false;
    deleted.add(path);
    reviewedRuns++;
    journal.count(DELETED);
    try {
      Files.setLastModifiedTime(
          folder.resolve(path), FileTime.fromMillis(Clock.system().currentMillis()));
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  private boolean isStored(String path) {
    try {
      var _ = testbed.client().files().stat(ObjectRef.current(BUCKET, new ObjectKey(path)));
      return true;
    } catch (MillraceException e) {
      if (e.code() == ErrorCode.NO_SUCH_KEY) {
        return false;
      }
      throw e;
    }
  }

  @Override
  public List<String> required() {
    return List.of(DELETED);
  }

  /// The watcher must catch up by itself. After a restart it then compares every file again, which
  /// is its last chance to bring back a deleted one.
  @Override
  public void settle() throws Exception {
    Await.until(
        "the last deletion",
        () -> {
          if (deletionPending) {
            deleteFromNextRun();
          }
          return deletionPending;
        },
        pending -> !pending);
    awaitWatcher("caught-up");
    restartWatcher();
    awaitWatcher("restarted");
    stopProcesses();
  }

  /// A marker at the top of the folder is stored only after the watcher has handled all files.
  private void awaitWatcher(String state) throws Exception {
    String marker = state + "." + MARKER;
    write(marker, state.getBytes(UTF_8));
    Await.until(marker, CATCH_UP_LIMIT, () -> isStored(marker), Boolean::booleanValue);
  }

  @Override
  public void check(Inventory stored) throws Exception {
    List<Commit> history = Commit.history(testbed.client(), stored, BUCKET, "");
    violations(localValues, deleted, history).forEach(journal::violation);
    journal.count("checked: files of the watcher", localValues.size());
  }

  /// Replays the bucket's history, and compares its end with the local folder.
  ///
  /// @param local the value of each local file, by its path
  /// @param deleted the paths that the colleague has deleted from the store
  static List<String> violations(
      Map<String, String> local, Set<String> deleted, List<Commit> history) {
    List<String> wrong = new ArrayList<>();
    Map<String, String> current = new HashMap<>();
    Set<String> notYetStored = new HashSet<>(local.keySet());
    Set<String> broughtBack = new HashSet<>();
    for (Commit commit : history) {
      String path = commit.path();
      String previous = current.put(path, commit.value());
      if (KeyOperation.ABSENT.equals(previous) && !commit.isDeletion()) {
        broughtBack.add(path);
        wrong.add("the watcher has brought back " + path);
      }
      if (commit.value().equals(local.get(path))) {
        notYetStored.remove(path);
      }
      if (path.endsWith(MARKER)) {
        String run = path.substring(0, path.lastIndexOf('/') + 1);
        notYetStored.stream()
            .filter(other -> other.startsWith(run) && !other.endsWith(MARKER))
            .forEach(other -> wrong.add("the watcher stored %s before %s".formatted(path, other)));
      }
    }
    Set<String> paths = new HashSet<>(local.keySet());
    paths.addAll(current.keySet());
    paths.removeAll(broughtBack);
    for (String path : paths) {
      String expected = deleted.contains(path) ? KeyOperation.ABSENT : local.get(path);
      if (!Objects.equals(current.get(path), expected)) {
        wrong.add("the watched file %s is %s, not %s".formatted(path, current.get(path), expected));
      }
    }
    return wrong;
  }

  @Override
  public void stopProcesses() {
    Process running = watcher;
    if (running != null) {
      running.destroyForcibly().onExit().join();
    }
  }
}
