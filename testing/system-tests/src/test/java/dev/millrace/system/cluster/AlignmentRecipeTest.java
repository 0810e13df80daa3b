package dev.millrace.system.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import dev.millrace.system.process.Cli;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Random;
import java.util.concurrent.TimeUnit;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/// The manual's recipe from FASTQ pairs to indexed BAMs, on three nodes. Its records equal those of
/// the same tools over local files.
@Tag("full")
@Timeout(value = 15, unit = TimeUnit.MINUTES)
@Tag("needs:bwa")
@Tag("needs:samtools")
@Tag("needs:seqtk")
@Tag("cluster")
final class AlignmentRecipeTest {
  private static final String HEADING = "### From pairs of FASTQ files to indexed BAMs";
  private static final int PAIRS = 5000;
  private static final int READ_BASES = 100;

  private final Random random = new Random(48);
  private final String genome =
      random
          .ints(20_000, 0, 4)
          .mapToObj(i -> "ACGT".substring(i, i + 1))
          .collect(Collectors.joining());

  @TempDir Path work;
  private Cli cli;

  @BeforeEach
  void makeFiles() throws Exception {
    cli = Cli.of(work.resolve("home"), work);
    Files.writeString(work.resolve("genome.fa"), ">chr1\n" + genome + "\n");
    sh("bwa index genome.fa; mkdir reads");
    sequence("liver");
  }

  @Test
  void pairsAreAlignedOnceAndTheirOutputsFollowThem() throws Exception {
    List<String> steps = recipe();
    assertThat(steps).hasSize(3);
    String align = steps.get(1).strip();
    try (Server local = new Server("alignment", cli, List.of("local", "3", "--restart", "never"));
        Cluster _ = Cluster.ofLocal(local, cli)) {
      sh(steps.getFirst() + align);
      sequence("lung");
      assertThat(sh("millrace put reads/lung_* seq/reads/\n" + align))
          .contains("1 output is up to date");
      sh(steps.getLast() + "millrace get seq/aligned/ -o aligned/");
      assertEqualsLocalRun("liver");
      assertEqualsLocalRun("lung");
      assertThat(sh("millrace explain seq/aligned/lung_R1.fastq.gz/sorted.bam"))
          .contains("reads/lung_R1", "reads/lung_R2")
          .doesNotContain("liver");

      sh(
          "millrace rm 'seq/reads/liver_*'\n"
              + align.replace("samtools index", "samtools index -c")
              + " --prune");
      assertThat(sh("millrace ls -r seq/aligned/"))
          .contains("lung_R1.fastq.gz/sorted.bam.csi")
          .doesNotContain("liver", ".bai");
      local.stop();
    }
  }

  private static List<String> recipe() throws IOException {
    String page = Files.readString(Path.of("../../docs/jobs.md"));
    int begin = page.indexOf(HEADING);
    return Pattern.compile("(?s)```sh\n(.*?)```")
        .matcher(page.substring(begin).split("\n#", 2)[0])
        .results()
        .map(block -> block.group(1))
        .toList();
  }

  private void assertEqualsLocalRun(String sample) throws Exception {
    String script =
        """
        bwa mem genome.fa reads/%1$s_R[12].fastq.gz 2>/dev/null | samtools sort -o local.bam
        samtools index local.bam
        bam=%1$s_R1.fastq.gz/sorted.bam
        cmp <(samtools view local.bam chr1) <(samtools view aligned/$bam chr1)
        samtools view -c local.bam chr1:1-5000 | cmp - counts/$bam
        samtools view -c -f PROPER_PAIR aligned/$bam
        """
            .formatted(sample);
    assertThat(sh(script)).isEqualTo(2 * PAIRS + "\n");
  }

  /// Writes both ends of random fragments of the genome.
  private void sequence(String sample) throws Exception {
    StringBuilder first = new StringBuilder();
    StringBuilder second = new StringBuilder();
    for (int pair = 0; pair < PAIRS; pair++) {
      int begin = random.nextInt(genome.length() - 400);
      int mate = begin + 200 + random.nextInt(50);
      first.append(read(pair, begin));
      second.append(read(pair, mate));
    }
    Files.writeString(work.resolve("first"), first);
    Files.writeString(work.resolve("second"), second);
    sh(
        "gzip < first > reads/%1$s_R1.fastq.gz; seqtk seq -r second | gzip > reads/%1$s_R2.fastq.gz"
            .formatted(sample));
  }

  private String read(int pair, int begin) {
    return "@pair"
        + pair
        + "\n"
        + genome.substring(begin, begin + READ_BASES)
        + "\n+\n"
        + "I".repeat(READ_BASES)
        + "\n";
  }

  private String sh(String script) throws Exception {
    Cli.Result result = cli.shell("set -e; millrace() { \"$MILLRACE\" \"$@\"; }\n" + script);
    assertThat(result.status()).as("%s: %s", script, result.err()).isZero();
    return result.out() + result.err();
  }
}
