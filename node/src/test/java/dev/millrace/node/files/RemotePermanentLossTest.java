package dev.millrace.node.files;

import static org.assertj.core.api.Assertions.assertThat;

import dev.millrace.client.access.Right;
import dev.millrace.client.operation.AccountOperations;
import dev.millrace.model.BucketName;
import dev.millrace.model.BucketSettings;
import dev.millrace.node.fixture.EachShell;
import dev.millrace.node.fixture.Lab;
import java.io.IOException;
import java.nio.file.Path;
import java.util.Set;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/// `rm` and `mv` ask before a permanent loss when they reach the store through a running node.
@Timeout(300)
final class RemotePermanentLossTest {
  @Test
  void anEditorOfAnUnversionedBucketIsAsked(@TempDir Path folder) throws IOException {
    try (var shell = new EachShell(folder)) {
      var node = shell.lab.node();
      var bucket = new BucketName("plain");
      node.files().objects().createBucket(bucket, BucketSettings.UNVERSIONED);
      node.call(
          AccountOperations.GRANT,
          new AccountOperations.Rights(
              "anna", bucket, "", Set.of(Right.READ, Right.WRITE, Right.DELETE)));
      Lab.put(node, "plain/d/a", "first");
      Lab.put(node, "plain/d/b", "second");

      assertThat(shell.run(1, "rm -r plain/d/")).contains("permanently", "--yes");
      assertThat(shell.run(1, "mv plain/d/a plain/d/b")).contains("permanently", "--yes");
      assertThat(shell.run(0, "cat plain/d/a plain/d/b")).contains("firstsecond");

      shell.run(0, "mv plain/d/a plain/d/c");
      shell.run(0, "mv plain/d/c plain/d/b --yes");
      assertThat(shell.run(0, "rm -r plain/d/ --yes")).contains("permanently");
      assertThat(shell.run(0, "ls -r plain")).doesNotContain("d/b");
    }
  }
}
