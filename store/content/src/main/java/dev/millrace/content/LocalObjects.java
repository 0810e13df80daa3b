package dev.millrace.content;

import static java.nio.charset.StandardCharsets.UTF_8;

import dev.millrace.base.Bytes;
import dev.millrace.base.Check;
import dev.millrace.base.IdSource;
import dev.millrace.base.Retry;
import dev.millrace.base.Text;
import dev.millrace.client.MultipartUpload;
import dev.millrace.client.ObjectStore;
import dev.millrace.client.OpenObject;
import dev.millrace.model.Bucket;
import dev.millrace.model.BucketName;
import dev.millrace.model.BucketSettings;
import dev.millrace.model.ByteRange;
import dev.millrace.model.Content;
import dev.millrace.model.Encryption;
import dev.millrace.model.FileAttributes;
import dev.millrace.model.ListRequest;
import dev.millrace.model.Manifest;
import dev.millrace.model.ObjectDetails;
import dev.millrace.model.ObjectInfo;
import dev.millrace.model.ObjectKey;
import dev.millrace.model.ObjectLock;
import dev.millrace.model.ObjectRef;
import dev.millrace.model.OutputSourceMetadata;
import dev.millrace.model.Sha256;
import dev.millrace.model.Stored;
import dev.millrace.model.StoredVersion;
import dev.millrace.model.VersionId;
import dev.millrace.model.VersionInfo;
import dev.millrace.model.VersionWriteSpec;
import dev.millrace.model.catalog.Amendment;
import dev.millrace.model.catalog.CatalogCommand;
import dev.millrace.model.catalog.CatalogQuery;
import dev.millrace.model.catalog.LocatedVersion;
import dev.millrace.model.catalog.ObjectChecks;
import dev.millrace.model.catalog.ObjectCommand;
import dev.millrace.model.catalog.ObjectCondition;
import dev.millrace.model.catalog.Page;
import dev.millrace.net.Catalog;
import dev.millrace.net.VolumeLeases;
import java.io.InputStream;
import java.util.List;
import java.util.Optional;
import java.util.function.Function;
import java.util.function.UnaryOperator;

/// Implements [ObjectStore], the S3-style operations on objects, inside a node. It stores metadata
/// in the catalog and bytes in the content store. It checks no permissions.
///
/// A *customer key* is an encryption key that the client sends with each request (SSE-C).
///
/// @param leases supplies the default storage policy for new buckets
record LocalObjects(
    LocalFiles files,
    Catalog catalog,
    ContentStore content,
    VolumeLeases leases,
    IdSource ids,
    VersionCopies copies,
    VersionCommits commits)
    implements ObjectStore {

  @Override
  public Bucket createBucket(BucketName name, BucketSettings settings) {
    LocalFiles.refuseReserved(name);
    return catalog.execute(new ObjectCommand.MakeBucket(name, leases.defaultPolicy(), settings));
  }

  @Override
  public Bucket bucket(BucketName name) {
    return catalog.query(new CatalogQuery.GetBucket(name));
  }

  @Override
  public Bucket configure(BucketName name, UnaryOperator<BucketSettings> change) {
    LocalFiles.refuseReserved(name);
    return Retry.onConflict(() -> {
      BucketSettings before = bucket(name).settings();
      return catalog.execute(new ObjectCommand.Configure(name, before, change.apply(before)));
    });
  }

  @Override
  public ObjectInfo put(NewObject object, Body body, ObjectCondition condition) {
    QuotaCheck.requireWithinQuota(catalog, object.bucket(), object.key(), body.lengthBytes());
    VersionId id = newId();
    Stored description = describe(object);
    // The file may be kept inline in the catalog if it is tiny, and is accepted even if it gets
    // fewer copies than the policy requires.
    var writeSpec =
        new VersionWriteSpec(
            object.bucket(),
            object.key(),
            id,
            /* dataKey= */ description.key(),
            /* piece= */ 0,
            /* allowInline= */ true,
            /* md5= */ true,
            /* requireFull= */ false);
    return ObjectInfo.of(
        store(
            writeSpec,
            description,
            body,
            object.customerKey(),
            stored -> {
              // If the body was read from another version, record that version as the source.
              CopySources.recordSources(catalog, id, stored, CopySources.of(catalog, body));
              return new ObjectCommand.Put(
                  object.bucket(),
                  object.key(),
                  id,
                  stored,
                  condition,
                  /* source= */ Optional.empty(),
                  /* restores= */ false);
            }));
  }

  VersionId newId() {
    return new VersionId(ids.timeOrdered());
  }

  /// Builds the description of a new version, with empty content. Fails with TOO_LARGE if there is
  /// too much metadata.
  Stored describe(NewObject object) {
    ObjectDetails details =
        object
            .customerKey()
            .map(key -> object.details().with(Encryption.ofCustomer(key, ids.random64())))
            .orElse(object.details());
    return Stored.plain(
            /* sizeBytes= */ 0,
            /* etag= */ "",
            new Content.Chunked(Manifest.EMPTY),
            content.newDataKey(),
            /* producer= */ Optional.empty())
        .withMetadata(object.metadata())
        .with(details);
  }

  /// Writes a body to storage, and commits it as a new version. If the commit is refused, the
  /// chunks are freed.
  ///
  /// @param description the version's metadata and details, from `describe`
  /// @param commit builds the catalog command that commits the version
  StoredVersion store(
      VersionWriteSpec writeSpec,
      Stored description,
      Body body,
      Optional<Bytes> customerKey,
      Function<Stored, CatalogCommand<StoredVersion>> commit) {
    ContentWriter writer =
        customerKey
            .map(key -> content.write(writeSpec, key))
            .orElseGet(() -> content.write(writeSpec));
    ContentWriter.Written written =
        new BodyCopy(writeSpec.bucket(), writeSpec.key(), body.lengthBytes(), _ -> {})
            .write(body.bytes(), writer);
    return commits.commit(
        writeSpec,
        written,
        body.md5(),
        md5 ->
            commit.apply(
                new Stored(
                    written.sizeBytes(),
                    customerKey.map(key -> customerKeyEtag(md5, key)).orElse(md5),
                    written.content(),
                    writeSpec.dataKey(),
                    description.metadata(),
                    /* producer= */ Optional.empty(),
                    FileAttributes.NONE,
                    description.details().withContent(body.checksum().get(), List.of()))));
  }

  /// Derives the ETag for content with a customer-provided key. Listings show the ETag, and a plain
  /// MD5 would let anyone test a guess at the content.
  private static String customerKeyEtag(String md5, Bytes customerKey) {
    String text = "millrace customer etag v1" + md5 + Text.hex(customerKey.toArray());
    return Sha256.of(text.getBytes(UTF_8)).toString().substring(0, md5.length());
  }

  @Override
  public ObjectInfo copy(ObjectRef source, NewObject object, ObjectCondition condition) {
    StoredVersion from = files.find(source);
    ObjectDetails before = from.stored().details();
    // Fails if the source is encrypted with a customer-provided key, since none is supplied here.
    before.encryption().require(Optional.empty());
    Check.that(object.customerKey().isEmpty(), "a copy by reference with a customer's key");
    VersionId id = newId();
    // The copy shares the source's chunks if possible. It gets the requested metadata and details,
    // but keeps the source's checksum and parts, and any mark that identifies a job's output.
    Stored shared = copies.shareOrRewrite(from, object.bucket(), object.key(), id);
    var stored =
        shared
            .with(copies.refreshedTime(from, object.bucket(), object.key()).orElse(shared.file()))
            .withMetadata(OutputSourceMetadata.ofCopy(from.stored(), object.metadata()))
            .with(object.details().withContent(before.checksum(), before.parts()));
    return ObjectInfo.of(
        catalog.execute(
            new ObjectCommand.Put(
                object.bucket(),
                object.key(),
                id,
                stored,
                condition,
                Optional.of(ObjectRef.of(from)),
                /* restores= */ false)));
  }

  @Override
  public Found find(ObjectRef ref) {
    LocatedVersion located = files.locate(ref);
    VersionInfo info = LocalFiles.info(located.version());
    return new Found() {
      @Override
      public VersionInfo info() {
        return info;
      }

      @Override
      public OpenObject open(ByteRange range, Optional<Bytes> customerKey) {
        StoredVersion version = LocalFiles.requireStored(ref, located.version());
        return new StoredObject(
            ObjectInfo.of(version),
            range.resolve(version.sizeBytes()),
            reader(version, customerKey),
            /* begun= */ () -> files.countIfFullDownload(version, range),
            /* broken= */ () -> {});
      }

      @Override
      public InputStream stream(ByteRange range, Optional<Bytes> customerKey) {
        StoredVersion version = LocalFiles.requireStored(ref, located.version());
        return copies.stream(reader(version, customerKey), range.resolve(version.sizeBytes()));
      }

      // Opens the content. A change of storage policy may rewrite the version's chunks during the
      // read, so the reader follows such rewrites. A version with a customer key doesn't need
      // that, because it is never rewritten.
      private ContentReader reader(StoredVersion version, Optional<Bytes> customerKey) {
        Stored stored = version.stored();
        return customerKey
            .map(key -> content.open(stored, located.volumes(), key))
            .orElseGet(
                () -> files.followingRewrites(version, content.open(stored, located.volumes())));
      }
    };
  }

  @Override
  public Deleted delete(ObjectRef ref, ObjectCondition condition, boolean bypassGovernance) {
    VersionId marker = newId();
    return new Deleted(
        catalog.execute(new ObjectCommand.Delete(ref, marker, condition, bypassGovernance)),
        marker);
  }

  @Override
  public ObjectInfo amend(ObjectRef ref, Amendment amendment) {
    return ObjectInfo.of(catalog.execute(new ObjectCommand.Amend(ref, amendment)));
  }

  @Override
  public MultipartUpload begin(NewObject object) {
    Bucket bucket = bucket(object.bucket());
    VersionId id = newId();
    // `head` describes the version that the upload will become. If the request specifies no
    // encryption, the bucket's default applies.
    Stored head = describe(object);
    if (head.details().encryption().equals(Encryption.NONE)) {
      head = head.with(head.details().with(bucket.settings().encryption()));
    }
    if (!head.details().lock().equals(ObjectLock.NONE)) {
      ObjectChecks.requireObjectLock(bucket);
    }
    var rows = new MultipartRows(catalog);
    return new OpenMultipart(
        this, rows, bucket.name(), rows.begin(bucket.id(), object.key(), id, head));
  }

  @Override
  public MultipartUpload upload(BucketName bucket, ObjectKey key, VersionId id) {
    var rows = new MultipartRows(catalog);
    return new OpenMultipart(this, rows, bucket, rows.find(bucket(bucket).id(), key, id));
  }

  @Override
  public Page<ListedUpload> uploads(
      BucketName bucket, String prefix, Optional<ListRequest.Cursor> after, int limit) {
    return new MultipartRows(catalog).list(bucket(bucket).id(), prefix, after, limit);
  }
}
