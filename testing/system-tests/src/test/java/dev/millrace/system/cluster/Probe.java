package dev.millrace.system.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import dev.millrace.system.process.Cli;
import dev.millrace.testkit.Await;
import dev.millrace.testkit.SourceJar;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Set;

/// One run of a plug-in that notes its own executions, and waits where the test tells it to. It
/// copies its input, or with `--sum` counts its bytes. Test and plug-in talk through a folder.
final class Probe implements AutoCloseable {
  private static final String SOURCE =
      """
      package org.example;

      import dev.millrace.plugin.Call;
      import dev.millrace.plugin.Instruction;
      import dev.millrace.plugin.Option;
      import dev.millrace.plugin.Options;
      import dev.millrace.plugin.Piece;
      import dev.millrace.plugin.Segment;
      import dev.millrace.plugin.Split;
      import java.io.IOException;
      import java.io.OutputStream;
      import java.nio.ByteBuffer;
      import java.nio.file.Files;
      import java.nio.file.Path;
      import java.nio.file.StandardOpenOption;
      import java.util.List;

      public final class Probe implements Instruction {
        public String name() { return "NAME"; }
        public String description() { return "Notes its executions."; }
        public List<Option> options() {
          return List.of(Option.text("folder", "FOLDER", "For notes"), Option.flag("sum", "Count"));
        }
        public Call call(Options options) {
          Copy copy = new Copy(Path.of(options.text("folder")));
          return options.has("sum") ? new Sum(copy) : copy;
        }

        record Copy(Path folder) implements Call.Filter {
          public Split split() { return new Split.Lines(); }
          public void run(Piece piece, OutputStream answer) throws IOException {
            pass("READING", piece::check);
            Segment segment = piece.segments().getFirst();
            if (segment.offset() == 0 && Files.exists(folder.resolve("DYING"))) {
              pass("DYING", () -> Runtime.getRuntime().halt(9));
            }
            segment.open().transferTo(answer);
            pass("WRITTEN", piece::check);
          }
          void pass(String phase, Runnable check) throws IOException {
            Files.writeString(folder.resolve("notes"),
                phase + " " + ProcessHandle.current().pid() + "\\n", StandardOpenOption.APPEND);
            while (Files.exists(folder.resolve(phase))) {
              check.run();
              java.util.concurrent.locks.LockSupport.parkNanos(20_000_000);
            }
          }
        }

        record Sum(Copy copy) implements Call.Summary {
          public Split split() { return copy.split(); }
          public byte[] run(Piece piece) throws IOException {
            copy.run(piece, OutputStream.nullOutputStream());
            return ByteBuffer.allocate(8).putLong(piece.segments().getFirst().lengthBytes()).array();
          }
          public void answer(List<Input> inputs, List<byte[]> states, OutputStream answer)
              throws IOException {
            copy.pass("REDUCING", () -> {});
            long sum = states.stream().mapToLong(state -> ByteBuffer.wrap(state).getLong()).sum();
            answer.write(Long.toString(sum).getBytes());
          }
        }
      }
      """;

  /// Where executions wait.
  enum Phase {
    READING,
    WRITTEN,
    REDUCING,
    /// The first piece does not wait here: it ends its process.
    DYING
  }

  private final Path folder;
  private final Phase phase;
  private final Process run;

  /// Starts `millrace run`, which waits for the answer.
  Probe(Cli cli, String name, Phase phase, String input) throws IOException {
    this.phase = phase;
    folder = Files.createTempDirectory(cli.work(), "probe");
    Files.createFile(folder.resolve("notes"));
    Files.createFile(folder.resolve(phase.name()));
    List<String> words = cli.words("run", name, "--folder", folder.toString(), input);
    if (phase == Phase.REDUCING) {
      words.add("--sum");
    } else if (phase == Phase.DYING) {
      words.add("--detach"); // Two of the three masters may die.
    }
    run =
        cli.builder(words)
            .redirectOutput(folder.resolve("out").toFile())
            .redirectError(folder.resolve("err").toFile())
            .start();
  }

  /// Puts the plug-in into homes, under a name.
  static void install(String name, List<Path> homes) throws IOException {
    Path jar =
        new SourceJar()
            .entry("META-INF/services/dev.millrace.plugin.Instruction", "org.example.Probe")
            .source("org/example/Probe.java", SOURCE.replace("NAME", name))
            .write(place(homes.getFirst(), name));
    for (Path home : homes.subList(1, homes.size())) {
      Files.copy(jar, place(home, name));
    }
  }

  private static Path place(Path home, String name) throws IOException {
    return Files.createDirectories(home.resolve("plugins")).resolve(name + ".jar");
  }

  /// The process of each execution that has reached a phase.
  List<Long> reached(Phase wanted) throws IOException {
    return Files.readAllLines(folder.resolve("notes")).stream()
        .filter(line -> line.startsWith(wanted + " "))
        .map(line -> Long.valueOf(line.substring(wanted.name().length() + 1)))
        .toList();
  }

  /// Waits until executions wait in so many processes, and returns these.
  Set<Long> awaitWaiting(int processes) throws Exception {
    Set<Long> waiting =
        Await.until(
            phase + " on " + processes,
            () -> Set.copyOf(reached(phase)),
            pids -> pids.size() >= processes || !run.isAlive());
    assertThat(run.isAlive()).as(errors()).isTrue();
    return waiting;
  }

  void release() throws IOException {
    Files.deleteIfExists(folder.resolve(phase.name()));
  }

  /// Lets the executions go on, and compares the answer with the input.
  void finish(Path input) throws Exception {
    release();
    assertThat(awaitStatus()).as(errors()).isZero();
    if (phase == Phase.REDUCING) {
      assertThat(folder.resolve("out")).hasContent(Long.toString(Files.size(input)));
    } else {
      assertThat(Files.mismatch(folder.resolve("out"), input)).isEqualTo(-1);
    }
  }

  int awaitStatus() throws Exception {
    Await.until("the end of the job", run::isAlive, alive -> !alive);
    return run.exitValue();
  }

  String errors() throws IOException {
    return Files.readString(folder.resolve("err"));
  }

  @Override
  public void close() throws IOException {
    release();
    run.destroyForcibly();
  }
}
