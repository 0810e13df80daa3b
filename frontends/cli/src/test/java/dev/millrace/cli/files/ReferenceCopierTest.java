package dev.millrace.cli.files;

import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.millrace.base.ErrorCode;
import dev.millrace.base.MillraceException;
import dev.millrace.client.Files;
import dev.millrace.model.BucketName;
import dev.millrace.model.ObjectKey;
import dev.millrace.model.ObjectRef;
import java.lang.reflect.Proxy; // NOLINT: every method of this fake fails in the same way
import org.junit.jupiter.api.Test;

final class ReferenceCopierTest {
  /// A server of release 0.7 charges a renamed file twice.
  @Test
  void aRenameThatExceedsAQuotaSuggestsMvWholeOnlyWithinABucket() {
    var full =
        (Files)
            Proxy.newProxyInstance(
                Files.class.getClassLoader(),
                new Class<?>[] {Files.class},
                (_, _, _) -> {
                  throw new MillraceException(ErrorCode.QUOTA_EXCEEDED, "the quota is used up");
                });

    assertThatThrownBy(() -> ReferenceCopier.move(full, ref("lab", "a"), ref("lab", "b")))
        .hasMessageContainingAll("the quota is used up", "'mv --whole'");
    assertThatThrownBy(() -> ReferenceCopier.move(full, ref("lab", "a"), ref("other", "b")))
        .hasMessage("the quota is used up");
  }

  private static ObjectRef ref(String bucket, String key) {
    return ObjectRef.current(new BucketName(bucket), new ObjectKey(key));
  }
}
