package dev.millrace.instructions;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.github.luben.zstd.Zstd;
import dev.millrace.model.JobOptions;
import dev.millrace.model.Program;
import dev.millrace.model.ProgramSettings;
import dev.millrace.program.Instructions;
import dev.millrace.program.Programs;
import dev.millrace.testkit.Seeds;
import dev.millrace.worker.CutRun;
import dev.millrace.worker.executable.Environments;
import dev.millrace.worker.executable.LocalPrograms;
import dev.millrace.worker.executable.PlainSandbox;
import dev.millrace.worker.executable.ShippedFiles;
import dev.millrace.worker.executable.WaitingProcesses;
import dev.millrace.worker.view.Views;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import java.util.SplittableRandom;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import java.util.zip.GZIPOutputStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/// With `--unpack`, a program answers as it does over the plain inputs.
final class UnpackTest {
  private static final ProgramSettings UNPACK = ProgramSettings.NONE.withUnpack(true);

  private final CutRun run = new CutRun();
  private final PlainSandbox sandbox = new PlainSandbox();
  private final SplittableRandom random = new SplittableRandom(Seeds.seed("UnpackTest"));
  private final Programs programs =
      new LocalPrograms(
          Instructions.load(),
          sandbox,
          new ShippedFiles(Path.of("nowhere"), ShippedFiles.MAX_IDLE_BYTES),
          new Views(sandbox, _ -> {}),
          new Environments(sandbox, _ -> 0, Environments.MAX_IDLE_BYTES, Optional.empty()),
          new WaitingProcesses(sandbox, new Views(sandbox, _ -> {})));

  @AfterEach
  void close() {
    run.close();
    sandbox.close();
  }

  private static Program instruction(String line) {
    List<String> words = List.of(line.split(" "));
    return new Program.Instruction(words.getFirst(), words.subList(1, words.size()));
  }

  private static Program command(String text, Program.Cut cut) {
    return new Program.Executable(text, cut, Optional.empty(), false, List.of());
  }

  private byte[] answer(Program program, List<byte[]> inputs) throws IOException {
    List<Long> cuts = CutRun.edges(inputs).stream().filter(_ -> random.nextBoolean()).toList();
    List<String> labels = IntStream.range(0, inputs.size()).mapToObj(i -> "f" + i).toList();
    return run.answer(programs.call(program, JobOptions.USUAL), labels, inputs, cuts);
  }

  private byte[] sortedLines(int count) {
    String text =
        IntStream.range(0, count).mapToObj("%06d,x\n"::formatted).collect(Collectors.joining());
    return (random.nextBoolean() ? text : text + "end").getBytes(UTF_8);
  }

  /// As it is, or in one or two parts of either format.
  private byte[] packed(byte[] plain) throws IOException {
    if (random.nextInt(4) == 0) {
      return plain;
    }
    int cut = random.nextInt(plain.length + 1);
    ByteArrayOutputStream packed = new ByteArrayOutputStream();
    for (byte[] part :
        List.of(Arrays.copyOf(plain, cut), Arrays.copyOfRange(plain, cut, plain.length))) {
      packed.write(random.nextBoolean() ? gzip(part) : Zstd.compress(part));
    }
    return packed.toByteArray();
  }

  private static byte[] gzip(byte[] plain) throws IOException {
    ByteArrayOutputStream packed = new ByteArrayOutputStream();
    try (OutputStream out = new GZIPOutputStream(packed)) {
      out.write(plain);
    }
    return packed.toByteArray();
  }

  @Test
  void everyProgramGetsThePlainBytes() throws IOException {
    List<Program> all =
        new ArrayList<>(
            List.of(
                command("sed 's/^/>/'", Program.Cut.AUTO),
                command("cat", new Program.Cut(Program.Cut.Unit.CSV, 1, "")),
                command("md5sum", new Program.Cut(Program.Cut.Unit.WHOLE, 0, ""))));
    Stream.of(
            "count",
            "count -c",
            "checksum md5",
            "checksum crc32c",
            "grep 7",
            "grep -c 7",
            "grep -n 77",
            "head -n 3",
            "uniq -c",
            "cut -d, -f1",
            "sample -p 10",
            "sort -r",
            "sort -m")
        .forEach(line -> all.add(instruction(line)));
    for (int round = Seeds.rounds(2); round > 0; round--) {
      List<byte[]> plain =
          List.of(sortedLines(random.nextInt(20_000)), sortedLines(0), sortedLines(9));
      List<byte[]> packed =
          List.of(packed(plain.get(0)), packed(plain.get(1)), packed(plain.get(2)));
      for (Program program : all) {
        assertThat(answer(program.with(UNPACK), packed))
            .as(program.displayName())
            .isEqualTo(answer(program, plain));
      }
    }
  }

  @Test
  void gzipBecomesZstd() throws IOException {
    byte[] plain = sortedLines(1000);
    byte[] zstd = answer(instruction("compress").with(UNPACK), List.of(gzip(plain)));

    assertThat(answer(instruction("decompress"), List.of(zstd))).isEqualTo(plain);
  }

  @Test
  void damagedAndUnknownCompressionFails() throws IOException {
    byte[] gzip = gzip(sortedLines(1000));
    List<byte[]> truncated = List.of(Arrays.copyOf(gzip, gzip.length - 9));
    List<byte[]> bzip2 = List.of("BZh91AY&SY and more".getBytes(UTF_8));
    for (Program program : List.of(instruction("count"), command("cat", Program.Cut.AUTO))) {
      assertThatThrownBy(() -> answer(program.with(UNPACK), truncated))
          .hasMessageContaining("'f0': it ends in the middle of a gzip member");
      assertThatThrownBy(() -> answer(program.with(UNPACK), bzip2))
          .hasMessageStartingWith("--unpack 'f0': it is compressed, but not with gzip or zstd");
    }
    assertThatThrownBy(() -> answer(instruction("decompress").with(UNPACK), truncated))
        .hasMessageContaining("does that itself");
  }
}
