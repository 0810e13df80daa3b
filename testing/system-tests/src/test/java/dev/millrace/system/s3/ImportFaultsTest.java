package dev.millrace.system.s3;

import static org.assertj.core.api.Assertions.assertThat;

import dev.millrace.system.process.Cli;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// `import s3` from a server that fails, into a home whose node is not running.
@Tag("slow")
final class ImportFaultsTest {
  private static final Map<String, String> KEY =
      Map.of("AWS_ACCESS_KEY_ID", "any", "AWS_SECRET_ACCESS_KEY", "any");

  @Test
  void onlyVerifiedBytesAreStoredAndEachFailureIsNamed(@TempDir Path work) throws Exception {
    Cli cli = Cli.of(work.resolve("home"), work);
    assertThat(
            cli.shell("$MILLRACE mb faults && echo mine | $MILLRACE put - faults/taken").status())
        .isZero();
    try (FaultySource source = new FaultySource()) {
      Cli.Result result = cli.run(KEY, "import", "s3", source.url());

      assertThat(result.status()).isOne();
      assertThat(result.out())
          .contains("4 versions", "6 failed", "6 differences", "not carried over");
      assertThat(result.err())
          .containsPattern("faults/changes: the data from the source doesn't match")
          .containsPattern("faults/denied: .*403 AccessDenied.*use a key")
          .containsPattern("faults/rotten: .*ETag.*--ignore-etags")
          .containsPattern("faults/rotten-parts: .*-2, not 0+-2")
          .containsPattern("faults/taken: .*was not imported")
          .containsPattern("faults/unsteady: ");
    }
    assertThat(cli.run("get", "faults/", "-o", "back/").status()).isZero();
    Path back = work.resolve("back");
    assertThat(back.toFile().list())
        .containsExactlyInAnyOrder("breaks", "busy", "encrypted", "opaque", "taken");
    assertThat(back.resolve("taken")).hasContent("mine");
    for (String key : new String[] {"breaks", "busy", "encrypted", "opaque"}) {
      assertThat(Files.readString(back.resolve(key))).isEqualTo(FaultySource.TEXT);
    }
  }
}
