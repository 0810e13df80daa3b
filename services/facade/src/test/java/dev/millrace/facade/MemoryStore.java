package dev.millrace.facade;

import static java.nio.charset.StandardCharsets.UTF_8;

import dev.millrace.base.Clock;
import dev.millrace.base.IdSource;
import dev.millrace.client.Admin;
import dev.millrace.client.Files;
import dev.millrace.client.Jobs;
import dev.millrace.client.Millrace;
import dev.millrace.client.access.Caller;
import dev.millrace.client.operation.Operation;
import dev.millrace.cluster.OpenVolumes;
import dev.millrace.content.EncryptedContentStore;
import dev.millrace.content.LocalFiles;
import dev.millrace.erase.EraseParts;
import dev.millrace.files.retention.DownloadCounter;
import dev.millrace.model.BucketName;
import dev.millrace.model.ObjectInfo;
import dev.millrace.model.ObjectKey;
import dev.millrace.model.StoragePolicy;
import dev.millrace.net.BufferPool;
import dev.millrace.net.LostChunks;
import dev.millrace.net.duty.Duties;
import dev.millrace.testkit.MemoryCatalog;
import dev.millrace.testkit.MemoryNodes;
import dev.millrace.testkit.SettableClock;
import dev.millrace.testkit.TestKeys;
import dev.millrace.wire.crypto.MasterKeys;
import java.io.ByteArrayInputStream;
import java.security.SecureRandom;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/// Files in memory that count their requests, and any number of gateways over them.
public final class MemoryStore implements Millrace {
  public static final long DAY = 86_400_000L;
  public static final BucketName LAB = new BucketName("lab");

  public final SettableClock clock = new SettableClock(1_795_250_000_000L);
  public final MemoryCatalog catalog = new MemoryCatalog(clock);
  public final IdSource ids = new IdSource(clock, new SecureRandom());
  private final MasterKeys keys = TestKeys.ring();
  private final MemoryNodes nodes = new MemoryNodes(1);
  private final OpenVolumes leases =
      new OpenVolumes(catalog, nodes.volumes(), LostChunks.NONE, new SecureRandom());
  private final EncryptedContentStore content =
      new EncryptedContentStore(
          catalog, nodes, leases, keys, ids, Clock.system(), new BufferPool(32 << 20));
  private final DownloadCounter downloadCounter =
      new DownloadCounter(catalog, clock, Duration.ofDays(7));
  private final Files files =
      new LocalFiles(catalog, content, leases, ids, downloadCounter::countDownload);
  private final List<FrontendService> gateways = new ArrayList<>();
  public final FrontendService service;

  public MemoryStore() {
    catalog.withBucket(LAB.value(), new StoragePolicy.Replicated(1));
    catalog.withBucket(BucketName.RESULTS.value(), new StoragePolicy.Replicated(1));
    service = gateway();
  }

  public EraseParts eraseParts() {
    return new EraseParts(catalog, content, keys, ids, clock);
  }

  public FrontendService gateway() {
    gateways.add(
        new FrontendService(
            new FrontendService.Parts(
                this,
                catalog,
                content,
                keys,
                ids,
                clock,
                () -> Optional.of("https://example.org"),
                downloadCounter),
            (ref, choice) -> files().openChosen(ref, choice),
            new Duties(clock)));
    return gateways.getLast();
  }

  public ObjectInfo put(BucketName bucket, String key, String text) {
    return files.put(
        Files.PutRequest.of(bucket, new ObjectKey(key)),
        new ByteArrayInputStream(text.getBytes(UTF_8)));
  }

  @Override
  public <Q extends Record, A extends Record> A call(Operation<Q, A> operation, Q request) {
    return service.as(Caller.HOME).call(operation, request);
  }

  @Override
  public Files files() {
    return files;
  }

  @Override
  public Jobs jobs() {
    throw new AssertionError("this store runs no jobs");
  }

  @Override
  public Admin admin() {
    throw new AssertionError("this store has no machines");
  }

  @Override
  public void close() {
    gateways.forEach(FrontendService::close);
  }
}
