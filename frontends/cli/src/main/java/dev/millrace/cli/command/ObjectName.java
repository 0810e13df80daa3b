package dev.millrace.cli.command;

import dev.millrace.base.ErrorCode;
import dev.millrace.base.MillraceException;
import dev.millrace.base.Text;
import dev.millrace.model.BucketName;
import dev.millrace.model.ObjectKey;
import dev.millrace.model.ObjectRef;
import dev.millrace.model.VersionId;
import java.util.List;
import java.util.Optional;

/// The name of a stored file or folder as typed on the command line, split into its bucket and the
/// text after the first slash. It may begin with `mr://`.
///
/// @param path the key or prefix; empty for the bucket itself
public record ObjectName(BucketName bucket, String path) {
  public static final String SCHEME = "mr://";

  /// Reads `BUCKET`, `BUCKET/`, `BUCKET/KEY` or the same after `mr://`. Fails with
  /// INVALID_BUCKET_NAME.
  public static ObjectName parse(String text) {
    if (text.matches("(?is)s3a?://.*")) {
      throw new MillraceException(
          ErrorCode.INVALID_BUCKET_NAME,
          "'%s': this is an S3 URL: use mr://BUCKET/KEY for a stored file, or 'millrace import s3' to copy from another server"
              .formatted(Text.printable(text)));
    }
    String name = text.startsWith(SCHEME) ? text.substring(SCHEME.length()) : text;
    int slash = name.indexOf('/');
    String bucket = slash < 0 ? name : name.substring(0, slash);
    if (bucket.isEmpty()) {
      throw new UsageException(
          "'" + Text.printable(text) + "' has no bucket name: use BUCKET/KEY or mr://BUCKET/KEY");
    }
    return new ObjectName(new BucketName(bucket), slash < 0 ? "" : name.substring(slash + 1));
  }

  /// Parses all names up front, so that an invalid one is reported before anything is done.
  public static List<ObjectName> parseAll(List<String> words) {
    return words.stream().map(ObjectName::parse).toList();
  }

  /// Whether the name refers to a folder, which is the case if it is a bucket or ends with a slash.
  public boolean folder() {
    return path.isEmpty() || path.endsWith("/");
  }

  /// Returns this name as a folder name, adding a trailing slash if needed.
  public ObjectName asFolder() {
    return folder() ? this : new ObjectName(bucket, path + "/");
  }

  /// The key in the name. Fails with INVALID_KEY.
  public ObjectKey key() {
    if (path.isEmpty()) {
      throw new UsageException("'" + bucket + "' is a bucket, not a file: use " + bucket + "/KEY");
    }
    return new ObjectKey(path);
  }

  public ObjectRef ref(Optional<VersionId> version) {
    return new ObjectRef(bucket, key(), version);
  }

  /// The text after the last slash.
  public String lastName() {
    return path.substring(path.lastIndexOf('/') + 1);
  }

  @Override
  public String toString() {
    return SCHEME + bucket + "/" + path;
  }
}
