package dev.millrace.worker.executable;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.millrace.base.Id128;
import dev.millrace.base.SandboxLevel;
import dev.millrace.model.BucketName;
import dev.millrace.model.JobOptions;
import dev.millrace.model.JobSandbox;
import dev.millrace.model.ObjectKey;
import dev.millrace.model.ObjectRef;
import dev.millrace.model.ProgramSettings;
import dev.millrace.model.VersionId;
import dev.millrace.program.StoredFile;
import dev.millrace.program.TaskContext;
import dev.millrace.sandbox.runtime.BubblewrapSandbox;
import dev.millrace.sandbox.runtime.ContainerFacts;
import dev.millrace.worker.FakeContext;
import dev.millrace.worker.view.Views;
import dev.millrace.worker.view.WithOptionFiles;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.CopyOnWriteArrayList;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/// An ordinary account's commands in a small imitation of a conda environment, with Landlock 1.
@Tag("slow")
@Tag("needs:landlock")
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
final class RestrictedEnvironmentsTest {
  private static final String LAB =
      """
      mkdir -p conda-meta etc/conda/activate.d share
      echo /opt/conda/envs/lab > .millrace-prefixes
      echo data > share/data; touch -d @1000000000 share/data
      ln -s /bin/sh bin/interpreter
      ln -s /opt/conda/envs/lab/share/data share/link
      printf '#!/opt/conda/envs/lab/bin/interpreter\\ncat /opt/conda/envs/lab/share/link\\n' > bin/tool
      chmod 555 bin/tool
      { printf '/opt/conda/envs/lab/share/data'; head -c 240 /dev/zero; } > share/padded
      printf '/opt/conda/envs/lab/share/data\\0' > share/unpadded
      echo 'export TOOL_DATA=/opt/conda/envs/lab/share' > etc/conda/activate.d/tool.sh
      """;

  private final Map<ObjectRef, byte[]> archives = new HashMap<>();
  private final List<String> counters = new CopyOnWriteArrayList<>();
  private final TaskContext context =
      new FakeContext() {
        @Override
        public void addToCounter(String counter, long amount) {
          counters.add(counter);
        }

        @Override
        public StoredFile openWith(ObjectRef file) {
          byte[] bytes = Objects.requireNonNull(archives.get(file));
          return new StoredFile() {
            @Override
            public long sizeBytes() {
              return bytes.length;
            }

            @Override
            public void transferTo(long offset, long length, OutputStream sink) {
              try {
                sink.write(bytes, (int) offset, (int) length);
              } catch (IOException e) {
                throw new UncheckedIOException(e);
              }
            }
          };
        }
      };

  private Path work;
  private BubblewrapSandbox sandbox;
  private Environments environments;
  private Views views;
  private ObjectRef lab;

  @BeforeAll
  void open(@TempDir Path folder) throws Exception {
    work = Files.setPosixFilePermissions(folder, PosixFilePermissions.fromString("rwxr-xr-x"));
    sandbox = ContainerFacts.sandbox(folder);
    environments = new Environments(sandbox, _ -> 0, Environments.MAX_IDLE_BYTES, Optional.empty());
    views = new Views(sandbox, _ -> {});
    lab = packed(LAB);
  }

  @AfterAll
  void close() {
    views.close();
    sandbox.close();
  }

  private ObjectRef packed(String script) throws Exception {
    Process tar =
        new ProcessBuilder("sh", "-ec", "mkdir bin; " + script + "\ntar cz .")
            .directory(Files.createTempDirectory(work, "env").toFile())
            .start();
    var version = new VersionId(new Id128(1, archives.size()));
    var name = new ObjectRef(new BucketName("lab"), new ObjectKey("env"), Optional.of(version));
    archives.put(name, tar.getInputStream().readAllBytes());
    assertThat(tar.waitFor()).isZero();
    return name;
  }

  private String run(ObjectRef environment, String command) {
    var output = new ByteArrayOutputStream();
    new Shell(
            sandbox,
            new ShippedFiles(work.resolve("shipped"), ShippedFiles.MAX_IDLE_BYTES),
            environments,
            List.of(),
            ProgramSettings.NONE.withEnvironmentArchive(Optional.of(environment)),
            JobOptions.USUAL.withSandbox(
                Optional.of(new JobSandbox(SandboxLevel.RESTRICTED, false))),
            (input, task) -> views.expose(input, WithOptionFiles.of(List.of()), false, task))
        .run(command, "", _ -> {}, output, context);
    return output.toString(UTF_8);
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      quoteCharacter = '`',
      value = {
        "tool | data",
        "/env/bin/tool; cat /env/share/data > /dev/null | data",
        "cat $TOOL_DATA/data | data",
        "cat $(tr -d '\\0' < $CONDA_PREFIX/share/padded) | data",
        "stat -c %Y $CONDA_PREFIX/share/data | 1000000000",
        "echo ${JAVA_TOOL_OPTIONS/$TMPDIR/own} | -Djava.io.tmpdir=own -XX:MaxRAM=1073741824 -XX:ActiveProcessorCount=1"
      })
  void theEnvironmentWorksInItsNewFolder(String command, String output) {
    assertThat(run(lab, command)).isEqualTo(output + "\n");
    assertThat(counters).anyMatch(note -> note.contains("its original path remains in 'unpadded'"));
  }

  @Test
  @Tag("needs:python3")
  void pythonCountsTheCoresOfItsRun() {
    String count = "/usr/bin/python3 -c 'import multiprocessing as m; print(m.cpu_count())'";
    assertThat(run(lab, count + "; PYTHON_CPU_COUNT=77 " + count)).isEqualTo("1\n77\n");
  }

  @Test
  void condaUnpackAndScriptsThatExpectTheFixedPathWork() throws Exception {
    ObjectRef condaPack =
        packed(
            "ln -s /bin/sh bin/python; echo 'echo $0 > unpacked' > bin/conda-unpack; mkdir conda-meta");
    assertThat(run(condaPack, "test -f $(cat $CONDA_PREFIX/unpacked); echo yes"))
        .isEqualTo("yes\n");
    ObjectRef plain =
        packed("echo own > bin/data; echo 'cat /env/bin/data' > bin/tool; chmod +x bin/tool");
    assertThat(run(plain, "tool")).isEqualTo("own\n");
  }

  @Test
  void aRunCanNeitherChangeItsEnvironmentNorReadAnother() throws Exception {
    String look = "cd $CONDA_PREFIX; find . -printf '%p %m %s %T@\\n' | sort; cat share/data";
    String before = run(lab, look);
    run(
        lab,
        "cd $CONDA_PREFIX; set +e; echo x > share/data; echo x > new; rm bin/tool; chmod 0 share/data; touch -d @5 - 1< share/data; ln share/data $TMPDIR && echo x >> $TMPDIR/data; true");
    assertThat(run(lab, look)).isEqualTo(before);
    String data = run(lab, "echo -n $TOOL_DATA/data");
    ObjectRef other = packed("");
    assertThatThrownBy(() -> run(other, "cat " + data)).hasMessageContaining("Permission denied");
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      quoteCharacter = '`',
      value = {
        "cat $(tr -d '\\0' < $CONDA_PREFIX/share/unpadded) | compute.sandbox-folders",
        "cat /e''nv/share/data | use $CONDA_PREFIX",
        "/usr/bin/python3 -c 'import multiprocessing as m; m.Manager()' | sandbox blocks sockets, even local",
        "mkdir a; : > b; /usr/bin/python3 -c 'import os; os.rename(\"b\", \"a/b\")' | before Linux 5.19",
        "cat $CONDA_PREFIX/missing | correct the command"
      })
  void aFailureThatTheSandboxCausedSaysSo(String command, String advice) {
    assertThatThrownBy(() -> run(lab, command)).hasMessageContaining(advice);
  }
}
