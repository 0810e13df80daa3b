package dev.millrace.gateway;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.millrace.base.ErrorCode;
import dev.millrace.base.Id128;
import dev.millrace.base.MillraceException;
import dev.millrace.base.Waits;
import dev.millrace.client.Files.PutRequest;
import dev.millrace.client.Millrace;
import dev.millrace.client.api.BearerToken;
import dev.millrace.client.remote.Gateway;
import dev.millrace.client.remote.RemoteMillrace;
import dev.millrace.content.RewindableBody;
import dev.millrace.model.BucketName;
import dev.millrace.model.ByteRange;
import dev.millrace.model.ObjectInfo;
import dev.millrace.model.ObjectKey;
import dev.millrace.model.ObjectRef;
import dev.millrace.model.VersionId;
import dev.millrace.model.catalog.CatalogCommand;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.net.URI;
import java.time.Duration;
import java.util.Arrays;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.SplittableRandom;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.atomic.AtomicReference;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/// A client with two gateways, of which the first fails.
@Tag("slow")
final class FailoverTest {
  private static final BucketName LAB = new BucketName("lab");
  private static final ObjectKey KEY = new ObjectKey("key");
  private static final PutRequest PUT = PutRequest.of(LAB, KEY);

  private final FakeMillrace backend = new FakeMillrace();
  private final BearerToken token = BearerToken.random();
  private final ApiServer server = TestServers.start(TestServers.config(token), backend);
  private final byte[] large = new byte[3 << 20];
  private Relay first;
  private Millrace client;

  @BeforeEach
  void connect() throws IOException {
    new SplittableRandom(1).nextBytes(large);
    backend.files.createBucket(LAB, Optional.empty());
    first = new Relay(server.port());
    client =
        RemoteMillrace.ofCluster(
            () -> List.of(gateway(first.port(), token), gateway(server.port(), token)));
  }

  private static Gateway gateway(int port, BearerToken token) {
    return new Gateway(URI.create("http://127.0.0.1:" + port), Optional.empty(), token, false);
  }

  @AfterEach
  void close() throws IOException {
    client.close();
    first.close();
    server.close();
  }

  @Test
  void everyCallPassesAGatewayThatIsDown() throws IOException {
    first.close();
    client.files().deleteBucket(LAB);
    assertThat(backend.files.buckets()).isEmpty();
  }

  @Test
  void aPutWhoseAnswerIsLostIsStoredOnce() {
    first.down.set(0);
    ObjectInfo stored = client.files().put(PUT, new ByteArrayInputStream(large, 0, 10_000));
    assertThat(backend.catalog.executed())
        .filteredOn(CatalogCommand.CommitVersion.class::isInstance)
        .hasSize(2);
    assertThat(backend.files.versions(LAB, KEY)).containsExactly(stored);
    assertThat(read()).isEqualTo(Arrays.copyOf(large, 10_000));
  }

  @Test
  void aFileIsSentAgainFromItsBeginning() {
    first.up.set(1 << 20);
    client.files().put(PUT, new RewindableBody(large));
    assertThat(first.up.get()).isNegative();
    assertThat(read()).isEqualTo(large);
  }

  @Test
  void theRestOfAPipeIsNeverStoredAsTheWhole() {
    first.up.set(1 << 20);
    assertThatThrownBy(() -> client.files().put(PUT, new ByteArrayInputStream(large)))
        .hasMessageContaining("the connection was lost");
    assertThatThrownBy(this::read)
        .isInstanceOfSatisfying(
            MillraceException.class, e -> assertThat(e.code()).isEqualTo(ErrorCode.NO_SUCH_KEY));
  }

  @Test
  void aDownloadContinuesAtTheNextGateway() {
    backend.files.put(PUT, new ByteArrayInputStream(large));
    first.down.set(1 << 20);
    assertThat(read()).isEqualTo(large);
    assertThat(first.down.get()).isNegative();
  }

  @Test
  void aCallThatMayHaveBeenExecutedIsNotMadeTwice() {
    ObjectInfo source = backend.files.put(PUT, new ByteArrayInputStream(new byte[1]));
    first.down.set(0);
    assertThatThrownBy(() -> client.files().copy(source.ref(), LAB, KEY))
        .hasMessageContaining("whether the operation completed");
    assertThat(backend.files.versions(LAB, KEY)).hasSize(2);
  }

  @Test
  void aSilentGatewayIsGivenUp() {
    first.freezes = true;
    first.up.set(0);
    assertThat(client.files().buckets()).hasSize(1);
  }

  @Test
  void anUploadThatSeemsToStandStillOutlastsALostProbe() {
    uploadWhileProbesAreLost(1, false);
  }

  @Test
  @Tag("full")
  void anUploadThatMovesOutlastsAllLostProbes() {
    uploadWhileProbesAreLost(3, true);
  }

  private void uploadWhileProbesAreLost(int probes, boolean moves) {
    first.dropsProbes = true;
    var sent = new AtomicLong();
    var body =
        new InputStream() {
          @Override
          public int read() {
            throw new UnsupportedOperationException();
          }

          @Override
          public int read(byte[] target, int offset, int length) {
            while (first.droppedProbes.get() <= probes) {
              if (sent.get() >= large.length) {
                Waits.pause("test", Duration.ofMillis(200));
              }
              if (moves || sent.get() < large.length) {
                sent.addAndGet(length);
                return length;
              }
            }
            return -1;
          }
        };
    assertThat(client.files().put(PUT, body).sizeBytes()).isEqualTo(sent.get());
  }

  @Test
  void aTokenThatIsRefusedIsReadAgain() {
    AtomicReference<BearerToken> inFile = new AtomicReference<>(BearerToken.random());
    try (Millrace one =
        RemoteMillrace.ofCluster(
            () -> List.of(gateway(server.port(), Objects.requireNonNull(inFile.get()))))) {
      assertThatThrownBy(one.files()::buckets).hasMessageContaining("token");
      inFile.set(token);
      assertThat(one.files().buckets()).hasSize(1);
    }
  }

  @Test
  void aDiskIsNeverAddedToAnotherMachine() {
    assertThatThrownBy(() -> client.admin().addDisk("/mnt/second"))
        .hasMessageContaining("acts on the local node");
    assertThat(backend.admin.nodes().getFirst().disks()).isEmpty();
  }

  @Test
  void anIdThatIsTakenOrInTheFutureIsRefused() {
    VersionId taken = client.files().put(PUT, new ByteArrayInputStream(new byte[1])).id();
    assertThatThrownBy(
            () -> client.files().put(PUT.as(taken), new ByteArrayInputStream(new byte[2])))
        .hasMessageContaining("other bytes");
    VersionId last = new VersionId(new Id128(Long.MAX_VALUE, 0));
    assertThatThrownBy(() -> client.files().put(PUT.as(last), InputStream.nullInputStream()))
        .hasMessageContaining("clock");
    assertThat(read()).hasSize(1);
  }

  private byte[] read() {
    ByteArrayOutputStream out = new ByteArrayOutputStream();
    client.files().get(ObjectRef.current(LAB, KEY), ByteRange.whole(), out);
    return out.toByteArray();
  }
}
