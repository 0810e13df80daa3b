package dev.millrace.cli.files;

import static org.assertj.core.api.Assertions.assertThat;

import dev.millrace.base.ErrorCode;
import dev.millrace.base.MillraceException;
import dev.millrace.testkit.Seeds;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.TreeMap;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// A random instrument writes runs and loses its drive, while the watcher restarts and the server
/// goes down. After every step, a stored marker must mean a complete run, and no finished file may
/// have left the store. In the end, the store must equal the folder.
final class WatchModelTest {
  private static final int EVENTS = 120;
  private static final String MARKER = "CopyComplete.txt";

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void everyRunArrivesWholeAndNothingIsDestroyed(boolean delete, @TempDir Path temp)
      throws IOException {
    Random random = new Random(Seeds.seed("WatchModelTest"));
    for (int round = 0; round < Seeds.rounds(1); round++) {
      new Simulation(temp.resolve("round" + round), random).simulate(delete);
    }
  }

  private static final class Simulation {
    private final Path folder;
    private final Random random;
    private final WatchFixture watch;
    private final Map<String, String> local = new TreeMap<>();

    /// The contents of the runs whose markers have been seen in the store.
    private final Map<String, String> archived = new HashMap<>();

    private int run;
    private boolean connected = true;

    Simulation(Path folder, Random random) throws IOException {
      this.folder = folder;
      this.random = random;
      this.watch = new WatchFixture(folder);
    }

    void simulate(boolean delete) throws IOException {
      watch.delete = delete;
      watch.restart();
      for (int event = 0; event < EVENTS; event++) {
        switch (random.nextInt(20)) {
          case 0 -> watch.restart();
          case 1 -> serverDown();
          case 2, 3, 4 -> watch.shell.millrace.catalog.beforeCommand(_ -> {});
          case 5 -> connect(false);
          default -> {
            connect(true);
            instrument(event);
          }
        }
        for (int steps = random.nextInt(connected ? 4 : 8); steps > 0; steps--) {
          watch.steps(1);
          checkFinishedRuns();
        }
      }
      connect(true);
      finishRun();
      watch.shell.millrace.catalog.beforeCommand(_ -> {});
      watch.steps(15);
      checkFinishedRuns();
      assertThat(watch.stored()).containsAll(local.keySet());
      local.forEach((path, content) -> assertThat(watch.stored(path)).as(path).isEqualTo(content));
      assertThat(watch.stored()).noneMatch(path -> path.endsWith("-wal"));
      assertThat(watch.err()).doesNotContain("not uploaded again");
      assertThat(watch.shell.run("sync", "--check", "dir", "mr://lab/in").status()).isZero();
    }

    private void serverDown() {
      watch.shell.millrace.catalog.beforeCommand(_ -> {
        throw new MillraceException(ErrorCode.UNAVAILABLE, "the server is down");
      });
    }

    /// A disconnected drive leaves an empty mount point.
    private void connect(boolean wanted) throws IOException {
      if (wanted && !connected) {
        Files.delete(watch.dir);
        Files.move(folder.resolve("drive"), watch.dir);
      } else if (!wanted && connected) {
        Files.move(watch.dir, folder.resolve("drive"));
        Files.createDirectory(watch.dir);
      }
      connected = wanted;
    }

    private void instrument(int event) throws IOException {
      String stamp = "%04d".formatted(event);
      switch (random.nextInt(8)) {
        case 0, 1 -> write(inRun("log"), local.getOrDefault(inRun("log"), "") + stamp);
        case 2 -> {
          String image = inRun("lane/image");
          if (local.containsKey(image)) {
            local.put(image, stamp);
            watch.rewriteKeepingTime(image, stamp);
          } else {
            write(image, "\0\0\0\0");
          }
        }
        case 3 -> {
          String part = local.remove(inRun("scan.part"));
          if (part == null) {
            write(inRun("scan.part"), stamp);
          } else {
            Files.move(
                watch.dir.resolve(inRun("scan.part")), watch.dir.resolve(inRun("scan" + stamp)));
            local.put(inRun("scan" + stamp), part);
          }
        }
        case 4 -> write("export.csv", stamp);
        case 5 -> {
          if (!local.containsKey(inRun("rows.db"))) {
            write(inRun("rows.db"), "");
          }
          write(inRun("rows.db-wal"), stamp);
        }
        case 6 -> checkpoint();
        default -> finishRun();
      }
    }

    private void checkpoint() throws IOException {
      String rows = local.remove(inRun("rows.db-wal"));
      if (rows != null) {
        write(inRun("rows.db"), local.get(inRun("rows.db")) + rows);
        watch.remove(inRun("rows.db-wal"));
      }
    }

    private void finishRun() throws IOException {
      checkpoint();
      write(inRun(MARKER), "");
      run++;
    }

    private String inRun(String name) {
      return "run" + run + "/" + name;
    }

    private void write(String path, String content) throws IOException {
      local.put(path, content);
      watch.write(path, content);
    }

    private void checkFinishedRuns() {
      List<String> stored = watch.stored();
      assertThat(stored).containsAll(archived.keySet());
      for (String marker : stored) {
        if (marker.endsWith(MARKER) && !archived.containsKey(marker)) {
          String prefix = SpecialFileNames.folder(marker);
          assertThat(stored).doesNotContain(prefix + "rows.db-wal");
          local.forEach((path, content) -> {
            if (path.startsWith(prefix)) {
              assertThat(stored).contains(path);
              assertThat(watch.stored(path)).as(path).isEqualTo(content);
              archived.put(path, content);
            }
          });
        }
      }
    }
  }
}
