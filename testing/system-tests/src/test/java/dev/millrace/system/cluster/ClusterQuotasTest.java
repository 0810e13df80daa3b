package dev.millrace.system.cluster;

import static dev.millrace.system.signin.OutsideServer.run;
import static org.assertj.core.api.Assertions.assertThat;

import dev.millrace.base.ErrorCode;
import dev.millrace.base.MillraceException;
import dev.millrace.client.Files;
import dev.millrace.client.Millrace;
import dev.millrace.model.BucketName;
import dev.millrace.model.ObjectKey;
import dev.millrace.system.process.Cli;
import dev.millrace.testkit.Await;
import java.io.ByteArrayInputStream;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Gatherers;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// Quotas and slots on `millrace local 3`.
@Tag("full")
@Tag("needs:boto3")
@Tag("needs:python3")
@Tag("needs:sandbox")
@Tag("cluster")
final class ClusterQuotasTest {
  private static final int FILE_BYTES = 10 << 10;
  private static final String S3_STORY =
      """
      /usr/bin/python3 - "$($MILLRACE users key anna --json)" << 'END'
      import boto3, io, json, sys
      key = json.loads(sys.argv[1])
      s3 = boto3.client("s3", "us-east-1", endpoint_url=key["endpoint"],
                        aws_access_key_id=key["accessKey"], aws_secret_access_key=key["secretKey"])
      s3.create_bucket(Bucket="made")
      s3.upload_fileobj(io.BytesIO(bytes(20 << 20)), "made", "parts")
      s3.put_object(Bucket="made", Key="parts", Body=bytes(20 << 20))
      for size in 1, 30 << 20:
          try:
              s3.put_object(Bucket="anna", Key="more", Body=bytes(size))
          except s3.exceptions.ClientError as refusal:
              print(refusal.response["Error"]["Code"])
      s3.delete_object(Bucket="made", Key="parts")
      END
      """;

  @TempDir Path work;

  @Test
  void noGatewayOrWorkerExceedsALimit() throws Exception {
    Cli cli = Cli.of(work.resolve("home"), work);
    try (Server local = new Server("quotas", cli, List.of("local", "3"));
        Cluster cluster = Cluster.ofLocal(local, cli)) {
      cluster.ok("mb", "lab");
      cluster.ok("quota", "lab", "--size", "505KiB");
      assertThat(race(cluster)).isEqualTo(50);
      run(cli, 0, "head -c 70M /dev/urandom > large");
      assertThat(cluster.refused("put", "large", "lab/large")).contains("quota of bucket 'lab'");
      cluster.ok("quota", "lab", "--size", "none", "--files", "70");
      assertThat(race(cluster)).isEqualTo(20);

      run(
          cli,
          0,
          "echo 'correct horse' | $MILLRACE users add anna --commands yes --password-stdin");
      cluster.ok("users", "set", "anna", "--quota", "20MiB", "--slots", "1");
      assertThat(run(cli, 0, "export AWS_EC2_METADATA_DISABLED=true\n" + S3_STORY))
          .isEqualTo("QuotaExceeded\nQuotaExceeded");
      assertTasksTakeTurns(cluster);

      local.killChild(cluster.leader().pid());
      Await.until(
          "the counts of the next leader",
          () -> cli.run("quota", "lab").out(),
          out -> out.contains("70 of 70"));
    }
  }

  /// Each task prints when it begins and ends.
  private void assertTasksTakeTurns(Cluster cluster) throws Exception {
    Cli pc = Cli.of(work.resolve("pc"), work);
    run(
        pc,
        0,
        "echo 'correct horse' | $MILLRACE login http://127.0.0.1:"
            + cluster.leader().member().addresses().apiPort()
            + " --user anna --password-stdin");
    List<String> times =
        run(
                pc,
                0,
                """
                mkdir in; for i in 1 2 3; do echo $i > in/$i; done
                for job in a b; do
                  $MILLRACE run --each --exec "cat > /dev/null; date +%s%N-begin; sleep 1; date +%s%N-end # $job" in/ -o $job/ > log-$job 2>&1 &
                done
                wait; find a b -type f | xargs cat | sort || cat log-a
                """)
            .lines()
            .toList();
    assertThat(String.join("", times)).matches("(\\d+-begin\\d+-end){6}");
  }

  /// Returns how many puts were accepted.
  private static int race(Cluster cluster) {
    return IntStream.range(0, 12)
        .boxed()
        .gather(Gatherers.mapConcurrent(12, writer -> fill(cluster, writer)))
        .mapToInt(it -> it)
        .sum();
  }

  private static int fill(Cluster cluster, int writer) {
    int stored = 0;
    try (Millrace gateway = cluster.client(writer % 3)) {
      for (; stored < 100; stored++) {
        gateway
            .files()
            .put(
                Files.PutRequest.of(new BucketName("lab"), new ObjectKey("of-" + writer)),
                new ByteArrayInputStream(new byte[FILE_BYTES]));
      }
    } catch (MillraceException e) {
      assertThat(e.code()).as(e.getMessage()).isEqualTo(ErrorCode.QUOTA_EXCEEDED);
    }
    return stored;
  }
}
