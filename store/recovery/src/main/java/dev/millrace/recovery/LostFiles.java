package dev.millrace.recovery;

import static java.nio.charset.StandardCharsets.UTF_8;

import dev.millrace.base.ErrorCode;
import dev.millrace.base.Failures;
import dev.millrace.base.Limits;
import dev.millrace.client.Files;
import dev.millrace.content.ContentStore;
import dev.millrace.model.BucketName;
import dev.millrace.model.ObjectKey;
import dev.millrace.model.StoredVersion;
import dev.millrace.model.catalog.Precondition;
import java.util.Optional;

/// Recovers file versions that exist only in an old catalog, which the cluster has since replaced.
/// Each version's content is read from its old chunks and stored as a new file. The content is
/// copied to new chunks, because the numbers of its old volumes may have been reused.
///
/// @param lost a content store that reads the old chunks without using the catalog
public record LostFiles(ContentStore lost, Files files) {
  /// Stores a version as `BUCKET/KEY` in `target`, creating that bucket if necessary. If the
  /// resulting key is too long, the version's id is used instead of `KEY`.
  public void store(StoredVersion version, BucketName target) {
    Failures.tolerating(
        ErrorCode.BUCKET_EXISTS, () -> files.createBucket(target, Optional.empty()));
    String key = version.bucket() + "/" + version.key();
    boolean fits = key.getBytes(UTF_8).length <= Limits.KEY_BYTES;
    var request =
        new Files.PutRequest(
                target,
                new ObjectKey(fits ? key : version.bucket() + "/" + version.id()),
                version.stored().metadata(),
                new Precondition.None(),
                Optional.of(version.sizeBytes()),
                Optional.empty(),
                _ -> {})
            .with(version.stored().file());
    var _ = files.put(request, lost.open(version.stored()).stream());
  }
}
