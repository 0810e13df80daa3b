package dev.millrace.s3.imports;

import dev.millrace.base.ByteUnits;
import dev.millrace.base.Bytes;
import dev.millrace.base.ErrorCode;
import dev.millrace.base.IdSource;
import dev.millrace.base.Limits;
import dev.millrace.base.MillraceException;
import dev.millrace.base.Text;
import dev.millrace.client.Files.PutRequest;
import dev.millrace.client.Millrace;
import dev.millrace.client.S3Attributes;
import dev.millrace.client.operation.ImportOperations;
import dev.millrace.model.BucketName;
import dev.millrace.model.ObjectInfo;
import dev.millrace.model.ObjectKey;
import dev.millrace.model.ObjectRef;
import dev.millrace.model.VersionId;
import dev.millrace.model.VersionInfo;
import dev.millrace.model.catalog.Precondition;
import dev.millrace.s3.imports.VerifiedBody.Expected;
import dev.millrace.s3.protocol.Hasher;
import dev.millrace.s3.protocol.UriCoding;
import java.util.HashMap;
import java.util.HexFormat;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.atomic.AtomicReference;
import java.util.stream.Collectors;
import java.util.stream.Gatherers;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// Copies the missing versions of keys from one bucket of the source. Thread-safe for different
/// keys.
public final class KeyImport {
  private static final String METADATA = "x-amz-meta-";
  private static final int BLOCK_BYTES = (int) (64 * ByteUnits.KIB);

  /// The import tells it what happens, from any thread.
  public interface Listener {
    /// Reports versions and delete markers that an earlier run has imported.
    void present(int count);

    /// Reports the bytes that have arrived, which may be none. It throws to end the import.
    void received(long bytes);

    /// A version or delete marker was stored.
    ///
    /// @param copy absent for a delete marker, and in a dry run
    void imported(SourceVersion version, Optional<ObjectInfo> copy);
  }

  /// How to import.
  ///
  /// @param ignoreEtags verify each version by a second read
  public record Options(boolean dryRun, boolean ignoreEtags) {}

  private final SourceServer server;
  private final String sourceBucket;
  private final Millrace target;
  private final BucketName bucket;
  private final IdSource ids;
  private final Options options;
  private final Listener listener;

  public KeyImport(
      SourceListing source,
      Millrace target,
      BucketName bucket,
      IdSource ids,
      Options options,
      Listener listener) {
    this.server = source.server();
    this.sourceBucket = source.bucket();
    this.target = target;
    this.bucket = bucket;
    this.ids = ids;
    this.options = options;
    this.listener = listener;
  }

  /// Copies versions in their order, and ends at the first that fails.
  public void run(SourceKey source) {
    ObjectKey key = new ObjectKey(source.key());
    AtomicReference<@Nullable VersionInfo> newest = new AtomicReference<>();
    long present =
        History.present(
            source::oldestFirst,
            stored(key)
                .gather(Gatherers.windowFixed(Limits.PAGE_ENTRIES))
                .flatMap(page -> {
                  newest.compareAndSet(null, page.getFirst());
                  Set<VersionId> lost = lost(page);
                  return page.stream()
                      .map(copy -> new History.Copy(copy, lost.contains(copy.id())));
                }));
    listener.present(Math.toIntExact(present));
    Optional<ObjectInfo> current =
        newest.get() instanceof ObjectInfo stored ? Optional.of(stored) : Optional.empty();
    Iterator<SourceVersion> missing = source.oldestFirst().skip(present).iterator();
    if (missing.hasNext() && current.filter(it -> !History.isImported(it.id())).isPresent()) {
      throw new MillraceException(
          ErrorCode.PRECONDITION_FAILED,
          "Millrace has an object with this key that was not imported: remove it, or choose another"
              + " bucket with --to");
    }
    while (missing.hasNext()) {
      SourceVersion version = missing.next();
      listener.received(0);
      try {
        current = options.dryRun() ? Optional.empty() : add(key, version, current);
      } catch (MillraceException e) {
        throw version.id().isEmpty() || e.code() == ErrorCode.CANCELLED
            ? e
            : new MillraceException(
                e.code(), "version " + Text.printable(version.id()) + ": " + e.getMessage(), e);
      }
      listener.imported(version, current);
    }
  }

  private Set<VersionId> lost(List<VersionInfo> stored) {
    List<ObjectRef> refs =
        stored.stream()
            .filter(ObjectInfo.class::isInstance)
            .map(it -> ((ObjectInfo) it).ref())
            .toList();
    return target.files().lost(refs).stream()
        .flatMap(ref -> ref.version().stream())
        .collect(Collectors.toSet());
  }

  private Stream<VersionInfo> stored(ObjectKey key) {
    try {
      return target.files().streamVersions(bucket, key);
    } catch (MillraceException e) {
      if (e.code() == ErrorCode.NO_SUCH_KEY
          || (e.code() == ErrorCode.NO_SUCH_BUCKET && options.dryRun())) {
        return Stream.empty();
      }
      throw e;
    }
  }

  private Optional<ObjectInfo> add(
      ObjectKey key, SourceVersion version, Optional<ObjectInfo> current) {
    if (version.deleteMarker()) {
      var _ = target.call(ImportOperations.MARK, new ImportOperations.Marker(bucket, key));
      return Optional.empty();
    }
    Map<String, String> tags = server.tags(sourceBucket, version);
    Optional<Expected> etag =
        options.ignoreEtags()
            ? Optional.empty()
            : SourceEtags.of(server, sourceBucket, version, () -> listener.received(0));
    Precondition unchanged =
        current
            .<Precondition>map(it -> new Precondition.Matches(it.etag()))
            .orElseGet(Precondition.Absent::new);
    if (etag.isPresent()) {
      try (SourceBody body = new SourceBody(server, sourceBucket, version)) {
        try {
          return Optional.of(put(version, body, etag.get(), tags, unchanged));
        } catch (MillraceException e) {
          // The ETag of encrypted bytes may only look like an MD5.
          if (e.code() != ErrorCode.DIGEST_MISMATCH
              || !body.headers().containsKey("x-amz-server-side-encryption")) {
            throw e;
          }
        }
      }
    }
    Expected firstRead = new Expected(md5(version), List.of());
    try (SourceBody again = new SourceBody(server, sourceBucket, version)) {
      return Optional.of(put(version, again, firstRead, tags, unchanged));
    }
  }

  private String md5(SourceVersion version) {
    Hasher md5 = Hasher.digest("MD5");
    byte[] block = new byte[BLOCK_BYTES];
    try (SourceBody body = new SourceBody(server, sourceBucket, version)) {
      for (int count; (count = body.read(block, 0, block.length)) >= 0; ) {
        md5.update(block, 0, count);
        listener.received(count);
      }
    }
    return Text.hex(md5.finish());
  }

  private ObjectInfo put(
      SourceVersion version,
      SourceBody source,
      Expected expected,
      Map<String, String> tags,
      Precondition unchanged) {
    Map<String, String> headers = new HashMap<>(source.headers());
    headers.keySet().retainAll(S3Attributes.HEADERS);
    Optional<Bytes> md5 =
        expected.partBytes().isEmpty()
            ? Optional.of(Bytes.copyOf(HexFormat.of().parseHex(expected.etag())))
            : Optional.empty();
    PutRequest request =
        new PutRequest(
                bucket,
                new ObjectKey(version.key()),
                metadata(source.headers()),
                unchanged,
                Optional.of(version.sizeBytes()),
                md5,
                _ -> {})
            .as(History.idOfCopy(version, ids.timeOrdered()))
            .with(new S3Attributes(headers, tags));
    VerifiedBody body = new VerifiedBody(source, version.sizeBytes(), expected, listener::received);
    ObjectInfo copy;
    try {
      copy = target.files().put(request, body);
    } catch (MillraceException e) {
      throw body.failure().orElse(e);
    }
    // The MD5 of a version in parts is known only now, so the node could not compare it.
    if (md5.isEmpty() && !copy.etag().equals(body.md5())) {
      target.files().destroy(copy.ref());
      throw new MillraceException(
          ErrorCode.DIGEST_MISMATCH,
          "its bytes changed on their way to the node: run the import again");
    }
    return copy;
  }

  private static Map<String, String> metadata(Map<String, String> headers) {
    Map<String, String> metadata = new HashMap<>();
    headers.forEach((name, value) -> {
      if (name.startsWith(METADATA)) {
        metadata.put(name.substring(METADATA.length()), UriCoding.textOf(value));
      }
    });
    return metadata;
  }
}
