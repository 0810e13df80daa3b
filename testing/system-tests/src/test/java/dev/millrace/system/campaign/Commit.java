package dev.millrace.system.campaign;

import static org.assertj.core.api.Assertions.assertThat;

import dev.millrace.client.Millrace;
import dev.millrace.model.BucketName;
import dev.millrace.model.ObjectKey;
import dev.millrace.model.VersionInfo;
import dev.millrace.testkit.Await;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;

/// A version or delete marker, with its position in the catalog's order of commits.
///
/// @param path relative to the folder that was read
/// @param value as in [Inventory#values]
record Commit(long sequence, String path, String value) {
  /// Returns the history of all files in a folder, oldest commit first.
  static List<Commit> history(Millrace store, Inventory stored, BucketName bucket, String folder)
      throws Exception {
    List<Commit> history = new ArrayList<>();
    String prefix = bucket + "/" + folder;
    for (String path : stored.under(prefix)) {
      List<String> values = stored.of(prefix + path);
      var key = new ObjectKey(folder + path);
      List<VersionInfo> versions =
          Await.until(
              "the versions of " + key,
              () -> store.files().streamVersions(bucket, key).toList(),
              _ -> true);
      assertThat(versions).as("the versions of %s", key).hasSameSizeAs(values);
      for (int i = 0; i < values.size(); i++) {
        history.add(new Commit(versions.get(i).sequence(), path, values.get(i)));
      }
    }
    history.sort(Comparator.comparingLong(Commit::sequence));
    return history;
  }

  boolean isDeletion() {
    return value.equals(KeyOperation.ABSENT);
  }
}
