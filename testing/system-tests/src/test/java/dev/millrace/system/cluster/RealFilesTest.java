package dev.millrace.system.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import dev.millrace.system.process.Cli;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/// Programs that are not ours, over files that are not plain lines, on `local 3`. Each answer
/// equals that of the same program over the local file.
@Tag("full")
@Timeout(value = 15, unit = TimeUnit.MINUTES)
@Tag("needs:bcftools")
@Tag("needs:python3")
@Tag("needs:sandbox")
@Tag("needs:seqtk")
@Tag("cluster")
final class RealFilesTest {
  private static final String MAKE =
      """
      import csv, gzip, random
      random.seed(1)
      with open("in/table", "w", newline="") as out:
          rows = [[n, "first line\\nsecond, \\"line\\" " + "x" * (n % 40)] for n in range(60_000)]
          csv.writer(out).writerows([["n", "two\\nlines"], *rows])
      open("in/wide", "wb").write(open("in/table", newline="").read().encode("utf-16"))
      with open("in/reads", "w") as reads, open("in/genes", "w") as genes:
          for n in range(15_000):
              bases = "".join(random.choices("ACGT", k=200))
              reads.write(f"@r{n}\\n{bases}\\n+\\n{''.join(random.choices('@+I5', k=200))}\\n")
              genes.write(f">g{n}\\n{bases[:70]}\\n{bases[70:140]}\\n{bases[140:]}\\n")
      with open("in/calls", "w") as out:
          print("##fileformat=VCFv4.2", *(f"##contig=<ID=c{n}>" for n in range(3368)), sep="\\n", file=out)
          print(*"#CHROM POS ID REF ALT QUAL FILTER INFO".split(), sep="\\t", file=out)
          for n in range(1, 150_000):
              print("c7", n, ".", "A", "G", n % 60, "PASS", ".", sep="\\t", file=out)
      open("in/reads.gz", "wb").write(gzip.compress(open("in/reads", "rb").read(), 1))
      """;

  /// Prints a table with the length of each row's text.
  private static final String LENGTHS =
      "/usr/bin/python3 -c 'import csv, sys; rows = csv.reader(open(0, newline=\"\", encoding=\"%s\"));"
          + " out = csv.writer(sys.stdout); out.writerow(next(rows));"
          + " out.writerows([n, len(text)] for n, text in rows)'";

  @Test
  void pythonAndSeqtkAnswerAsTheyDoOverLocalFiles(@TempDir Path work) throws Exception {
    Cli cli = Cli.of(work.resolve("home"), work);
    Files.writeString(work.resolve("make.py"), MAKE);
    done(cli.shell("mkdir in && python3 make.py"));
    try (Server local = new Server("real-files", cli, List.of("local", "3", "--restart", "never"));
        Cluster cluster = Cluster.ofLocal(local, cli)) {
      cluster.ok("mb", "lab");
      done(cli.shell("$MILLRACE put in/* lab/"));
      String lengths = LENGTHS.formatted("utf-8");
      String reverse = "seqtk seq -r -";

      assertThat(same(cli, lengths, "table", "--header 1 --keep-header")).contains("a CSV table");
      assertThat(same(cli, lengths, "table", "--split csv --header 1 --keep-header")).isEmpty();
      assertThat(same(cli, LENGTHS.formatted("utf-16"), "wide", "--header 1"))
          .contains("UTF-16", "not split");
      assertThat(same(cli, reverse, "reads", "--split auto"))
          .contains("FASTQ, split between reads");
      assertThat(same(cli, reverse, "reads", "--record-lines 4")).isEmpty();
      assertThat(same(cli, reverse, "genes", "--split fasta")).isEmpty();
      String good = "bcftools view --no-version -i 'QUAL>30'";
      assertThat(same(cli, good, "calls", "--header-prefix '#'")).contains("VCF");
      assertThat(same(cli, good, "calls", "")).contains("run the command once", "--split auto");
      assertThat(same(cli, good, "calls", "--split auto")).contains("VCF");
      assertThat(same(cli, good, "calls", "--split auto --reuse")).contains("reused", "VCF");
      assertThat(same(cli, "zcat", "reads.gz", "--split auto")).contains("compressed, not split");
      assertThat(same(cli, reverse, "reads.gz", "--unpack")).doesNotContain("compressed");
      assertThat(same(cli, reverse, "reads.gz", "--unpack --reuse")).contains("reused", "--fresh");
      assertThat(done(cli.run("run", "count", "-l", "--unpack", "mr://lab/reads.gz")).out())
          .isEqualTo("60000 mr://lab/reads.gz\n");
      assertThat(
              done(cli.run("run", "--exec", "wc -l", "--split", "fastq", "mr://lab/reads"))
                  .out()
                  .lines())
          .hasSizeGreaterThan(1)
          .allMatch(lines -> Integer.parseInt(lines) % 4 == 0);
    }
  }

  /// @return what `run` said on standard error
  private static String same(Cli cli, String command, String file, String options)
      throws Exception {
    Files.writeString(cli.work().resolve("command"), command);
    String script =
        ("bash command < in/%s > expected && $MILLRACE run --exec \"$(cat command)\" %s mr://lab/%s > answer"
                + " && test -s answer && cmp answer expected")
            .formatted(file, options, file);
    return done(cli.shell(script)).err();
  }

  private static Cli.Result done(Cli.Result result) {
    assertThat(result.status()).as(result.out() + result.err()).isZero();
    return result;
  }
}
