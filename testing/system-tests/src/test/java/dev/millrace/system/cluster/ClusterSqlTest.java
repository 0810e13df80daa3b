package dev.millrace.system.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import dev.millrace.system.process.Cli;
import dev.millrace.testkit.Await;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// A query on `millrace local 3`, and on a home without a running node.
@Tag("full")
@Tag("needs:sandbox")
@Tag("cluster")
final class ClusterSqlTest {
  private static final String STORY =
      """
      set -e
      (echo n,ward; seq -f '%.0f,north' 200000) > a.csv
      printf 'ward;n\\nsouth;0,5\\n' > b.csv
      $MILLRACE mb lab >&2
      $MILLRACE put a.csv b.csv mr://lab/in/ >&2
      $MILLRACE sql "select ward, sum(n) n from 'mr://lab/in/*.csv' group by ward" -o mr://lab/sums.parquet
      $MILLRACE sql --csv "from 'mr://lab/sums.parquet' order by ward"
      $MILLRACE sql --csv "select 1 as one"
      """;

  private static final String AT_EACH_GATEWAY =
      """
      for node in "$MILLRACE_HOME"/local/[123]; do
        curl -fsS --noproxy '*' -H "Authorization: Bearer $(cat "$node/token")" \\
          --data-binary "select count(*) n from 'mr://lab/in/a.csv'" "$(cut -d ' ' -f 2 "$node/node")/api/v1/sql"
      done
      """;

  /// Repeats a query until the engine's view of the table is that of a columnar copy.
  private static final String UNTIL_A_COPY_IS_READ =
      """
      set -e
      (echo n,ward; seq -f '%.0f,north' 1000000) | $MILLRACE put - mr://lab/large.csv >&2
      query="select sum(n) n, (select bool_or(sql like '%read_parquet%') from duckdb_views()) as copied
        from 'mr://lab/large.csv'"
      for _ in $(seq 60); do
        $MILLRACE sql --csv --fresh "$query" > result
        if grep -q true result; then break; fi
      done
      cat result
      """;

  @TempDir Path work;

  @Test
  @Tag("needs:curl")
  void inACluster() throws Exception {
    Cli cli = Cli.of(work.resolve("home"), work);
    try (Server local = new Server("sql", cli, List.of("local", "3"));
        Cluster cluster = Cluster.ofLocal(local, cli)) {
      // The JVM drops a cache that does not fit its options, and says nothing.
      assertThat(Path.of("/proc/" + cluster.leader().pid() + "/maps"))
          .content()
          .contains("-cluster.aot");
      ask(cli);
      Cli.Result answers = cli.shell(AT_EACH_GATEWAY);
      assertThat(answers.out()).as(answers.err()).isEqualTo("n\n200000\n".repeat(3));
      Cli.Result repeated = cli.shell(UNTIL_A_COPY_IS_READ);
      assertThat(repeated.out()).as(repeated.err()).isEqualTo("n,copied\n500000500000,true\n");
      local.signal("TERM"); // a killed worker would leave its mount
      Await.until("the end of the cluster", local::runs, runs -> !runs);
    }
  }

  @Test
  void withoutANode() throws Exception {
    ask(Cli.of(work.resolve("home"), work));
  }

  private static void ask(Cli cli) throws Exception {
    Cli.Result result = cli.shell(STORY);
    assertThat(result.out())
        .as(result.err())
        .isEqualTo("ward,n\nnorth,20000100000.0\nsouth,0.5\none\n1\n");
    assertThat(result.err()).contains("n DOUBLE, ward VARCHAR");
  }
}
