package dev.millrace.system.campaign;

import static dev.millrace.system.campaign.S3Gateway.NO_BODY;
import static java.nio.charset.StandardCharsets.UTF_8;

import dev.millrace.client.Millrace;
import dev.millrace.client.operation.AccessKeyOperations;
import dev.millrace.s3client.protocol.RequestSigner;
import dev.millrace.system.campaign.S3Gateway.Answer;
import dev.millrace.system.cluster.Cluster;
import dev.millrace.system.cluster.Machines;
import dev.millrace.testkit.Await;
import java.net.http.HttpClient;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SplittableRandom;

/// What the workloads share.
///
/// @param gateways they sign as [#ACCOUNT]
record Testbed(Cluster cluster, List<S3Gateway> gateways, Journal journal) {
  /// The owner of all buckets.
  static final String ACCOUNT = "campaign";

  private static final String VERSIONING =
      "<VersioningConfiguration><Status>Enabled</Status></VersioningConfiguration>";

  /// Founds the cluster, and makes the account.
  static Testbed found(Machines machines, HttpClient http, Journal journal) throws Exception {
    Cluster cluster = machines.found("master,storage,gateway,balancer,worker");
    cluster.await("three masters", status -> status.masters().size() == 3);
    cluster.ok("users", "add", ACCOUNT);
    var key =
        cluster
            .client()
            .call(
                AccessKeyOperations.CREATE,
                new AccessKeyOperations.CreateKey(Optional.of(ACCOUNT), "load"));
    var signer = new RequestSigner(key.accessKey(), key.secretKey(), Optional.empty(), "us-east-1");
    return new Testbed(
        cluster,
        machines.all().stream().map(it -> new S3Gateway(http, signer, it)).toList(),
        journal);
  }

  Millrace client() {
    return cluster.client();
  }

  S3Gateway anyGateway(SplittableRandom random) {
    return gateways.get(random.nextInt(gateways.size()));
  }

  void createBucket(String name) throws Exception {
    Await.until("bucket " + name, () -> gateways.getFirst().put(name, NO_BODY), Answer::ok);
  }

  void createVersionedBucket(String name) throws Exception {
    createBucket(name);
    Await.until(
        "versions in " + name,
        () ->
            gateways
                .getFirst()
                .send("PUT", name, Map.of("versioning", ""), Map.of(), VERSIONING.getBytes(UTF_8)),
        Answer::ok);
  }
}
