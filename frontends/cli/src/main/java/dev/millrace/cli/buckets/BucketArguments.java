package dev.millrace.cli.buckets;

import dev.millrace.base.Text;
import dev.millrace.cli.command.ObjectName;
import dev.millrace.cli.command.Session;
import dev.millrace.cli.command.UsageException;
import dev.millrace.model.Bucket;
import dev.millrace.model.BucketName;
import dev.millrace.model.NotFoundErrors;
import java.util.List;

/// Reads arguments that must be names of buckets, without keys.
final class BucketArguments {
  private BucketArguments() {}

  /// Returns the bucket with this name. Fails with NO_SUCH_BUCKET, and suggests a similar name.
  static Bucket find(BucketName name, Session session) {
    List<Bucket> all = session.files().buckets();
    List<String> names = all.stream().map(bucket -> bucket.name().value()).toList();
    return all.stream()
        .filter(bucket -> bucket.name().equals(name))
        .findFirst()
        .orElseThrow(() -> NotFoundErrors.bucket(name, names));
  }

  static List<BucketName> buckets(List<String> words) {
    return words.stream().map(BucketArguments::bucket).toList();
  }

  static BucketName bucket(String word) {
    ObjectName name = ObjectName.parse(word);
    if (!name.path().isEmpty()) {
      throw new UsageException(
          "'%s': a bucket is expected, not a key: use %s"
              .formatted(Text.printable(word), name.bucket()));
    }
    return name.bucket();
  }
}
