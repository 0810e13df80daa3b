package dev.millrace.cli.buckets;

import dev.millrace.base.Text;
import dev.millrace.cli.command.ObjectName;
import dev.millrace.cli.command.UsageException;
import dev.millrace.model.BucketName;
import java.util.List;

/// Reads arguments that must be names of buckets, without keys.
final class BucketArguments {
  private BucketArguments() {}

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
