package dev.millrace.worker.executable;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.millrace.base.Clock;
import dev.millrace.base.ErrorCode;
import dev.millrace.base.MillraceException;
import dev.millrace.model.ObjectRef;
import dev.millrace.sandbox.DiskScratch;
import dev.millrace.sandbox.files.SharedFolders;
import dev.millrace.sandbox.runtime.BubblewrapSandbox;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/// How a worker unpacks environments, and how long it keeps them.
@Tag("slow")
@Tag("needs:sandbox")
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
final class EnvironmentsTest {
  private final StoredArchives context = new StoredArchives();

  private Path work;
  private BubblewrapSandbox sandbox;

  @BeforeAll
  void open(@TempDir Path folder) {
    work = folder;
    sandbox =
        new BubblewrapSandbox(
            folder.resolve("sandbox"), Clock.system(), SharedFolders.NONE, DiskScratch.NONE);
  }

  @AfterAll
  void close() {
    sandbox.close();
  }

  /// Stores the folder that a script fills.
  private ObjectRef packed(String script) throws Exception {
    Process tar =
        new ProcessBuilder("sh", "-ec", "mkdir bin; " + script + "\ntar cz .")
            .directory(Files.createTempDirectory(work, "env").toFile())
            .start();
    byte[] bytes = tar.getInputStream().readAllBytes();
    assertThat(tar.waitFor()).isZero();
    return context.store(bytes);
  }

  private Path use(Environments environments, ObjectRef archive) {
    try (Environments.Hold hold = environments.hold(archive, context)) {
      return hold.unpacked().folder().host();
    }
  }

  @Test
  void relocationAndActivationRunOnceAndOnlyInTheSandbox() throws Exception {
    Path outside = Files.writeString(work.resolve("outside"), "kept");
    ObjectRef archive =
        packed(
            """
            mkdir -p conda-meta etc/conda/activate.d
            ln -s %s link; ln -s /bin/sh bin/python
            echo 'echo $0 >> /env/relocated; echo lost > /env/link || true' > bin/conda-unpack
            echo 'export TOOL_DATA=$CONDA_PREFIX/share' > etc/conda/activate.d/tool.sh
            """
                .formatted(outside));
    Environments environments =
        new Environments(sandbox, _ -> 0, Environments.MAX_IDLE_BYTES, Optional.empty());
    Path folder = use(environments, archive);
    try (Environments.Hold hold = environments.hold(archive, context)) {
      assertThat(hold.unpacked().folder().host()).isEqualTo(folder);
      assertThat(hold.unpacked().variables())
          .isEqualTo(Map.of("CONDA_PREFIX", "/env", "TOOL_DATA", "/env/share"));
    }
    assertThat(folder.resolve("relocated")).hasContent("/env/bin/conda-unpack");
    environments.removeUnneeded(_ -> false);
    assertThat(folder).doesNotExist();
    assertThat(outside).hasContent("kept");
  }

  @Test
  void aCopyEndsWithItsVersionButNotDuringARun() throws Exception {
    Environments environments =
        new Environments(sandbox, _ -> 0, Environments.MAX_IDLE_BYTES, Optional.empty());
    Path folder;
    try (Environments.Hold hold = environments.hold(packed(""), context)) {
      folder = hold.unpacked().folder().host();
      environments.removeUnneeded(_ -> false);
      assertThat(folder).exists();
    }
    assertThat(folder).doesNotExist();
  }

  @Test
  void aCopyEndsWhenNoOneAnswersOrAfterAWeek() throws Exception {
    Environments environments =
        new Environments(sandbox, _ -> 0, Environments.MAX_IDLE_BYTES, Optional.empty());
    Path doubted = use(environments, packed(""));
    environments.removeUnneeded(_ -> {
      throw new MillraceException(ErrorCode.UNAVAILABLE, "no leader");
    });
    assertThat(doubted).doesNotExist();
    Path idle = use(environments, packed(""));
    for (long i = 0; i < Environments.IDLE_PERIODS; i++) {
      environments.removeUnneeded(_ -> true);
    }
    assertThat(idle).exists();
    environments.removeUnneeded(_ -> true);
    assertThat(idle).doesNotExist();
  }

  @Test
  void aCopyEndsWithItsSandbox() throws Exception {
    ObjectRef archive = packed("mkdir -p a/b; chmod 500 a");
    Path folder;
    try (var own =
        new BubblewrapSandbox(
            work.resolve("own"), Clock.system(), SharedFolders.NONE, DiskScratch.NONE)) {
      folder =
          use(
              new Environments(own, _ -> 0, Environments.MAX_IDLE_BYTES, Optional.empty()),
              archive);
      assertThat(folder.resolve("a/b")).exists();
    }
    ProcessHandle.current()
        .children()
        .filter(child -> child.info().commandLine().orElse("").contains(folder.toString()))
        .forEach(removal -> removal.onExit().join());
    assertThat(folder).doesNotExist();
  }

  @Test
  void theLeastRecentlyUsedMakesRoom() throws Exception {
    Environments environments = new Environments(sandbox, _ -> 0, 1_500_000, Optional.empty());
    String large = "head -c 1000000 /dev/zero > data";
    ObjectRef again = packed(large);
    Path first = use(environments, again);
    Path second = use(environments, packed(large));
    var _ = use(environments, again);
    var _ = use(environments, packed(large));
    assertThat(first).exists();
    assertThat(second).doesNotExist();
  }

  @Test
  void aPipeInTheArchiveIsNotWaitedFor() throws Exception {
    assertThat(
            use(
                new Environments(sandbox, _ -> 0, Environments.MAX_IDLE_BYTES, Optional.empty()),
                packed("mkfifo .millrace-prefixes")))
        .exists();
  }

  @Test
  void theRoomOfTheStoreIsNotTaken() throws Exception {
    ObjectRef archive = packed("");
    assertThatThrownBy(() ->
            use(
                new Environments(
                    sandbox, total -> total, Environments.MAX_IDLE_BYTES, Optional.empty()),
                archive))
        .hasMessageContaining("is reserved for the store");
  }

  @Test
  void bytesThatAreNoArchiveAreNamed() {
    ObjectRef text = context.store("text\n".repeat(1_000_000).getBytes(UTF_8));
    assertThatThrownBy(() ->
            use(
                new Environments(sandbox, _ -> 0, Environments.MAX_IDLE_BYTES, Optional.empty()),
                text))
        .hasMessageStartingWith("environment 'lab/env': it can't be unpacked");
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      quoteCharacter = '`',
      value = {
        "mkdir conda-meta; echo '\"subdir\": \"linux-s390x\"' > conda-meta/a.json | it is for linux-s390x, and this worker is linux-",
        "mkdir -p conda-meta etc/conda/activate.d; echo exit 0 > etc/conda/activate.d/a.sh | exits the shell",
        "rmdir bin | it has no folder bin",
        "touch pyvenv.cfg; ln -s /usr/bin/python0.9 bin/python | lacks the version of Python",
        "echo /proc/self/x > .millrace-prefixes | a path that the sandbox reserves",
        "echo /opt/../env/x > .millrace-prefixes | a path that the sandbox reserves",
        "truncate -s 17G a b; exec tar cS . | it is larger than 32"
      })
  void whatThisWorkerCannotRunIsRefused(String script, String message) throws Exception {
    ObjectRef archive = packed(script);
    assertThatThrownBy(() ->
            use(
                new Environments(sandbox, _ -> 0, Environments.MAX_IDLE_BYTES, Optional.empty()),
                archive))
        .hasMessageContaining(message);
  }
}
