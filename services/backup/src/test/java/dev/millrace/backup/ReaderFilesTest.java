package dev.millrace.backup;

import static org.assertj.core.api.Assertions.assertThat;

import dev.millrace.backup.FaultyTarget.Fault;
import dev.millrace.client.operation.BackupOperations.BackupAction;
import dev.millrace.client.operation.BackupOperations.BackupReport;
import dev.millrace.testkit.BackupScript;
import dev.millrace.testkit.Checkout;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// The script, the format page and the guide at the top of a target.
final class ReaderFilesTest {
  private static final byte[] SCRIPT = ReaderFiles.content(ReaderFiles.SCRIPT);

  @TempDir Path folder;

  @Test
  void theManualPublishesTheChecksumOfTheScript() {
    assertThat(Checkout.resolve("docs/backup.md")).content().contains(BackupScript.sha256(SCRIPT));
  }

  @Test
  void theFormatPageIsTheOneInTheManualAndLinksToNoOtherPage() {
    assertThat(Checkout.resolve("docs/design/backup-format.md"))
        .hasBinaryContent(ReaderFiles.content("backup-format.md"))
        .content()
        .doesNotContainPattern("\\]\\([^#]");
  }

  @Test
  @Tag("slow")
  void aRunWritesOnlyTheFilesThatDifferAndOtherTasksIgnoreThem() {
    try (var store = new SavedStore(folder)) {
      assertThat(store.run(BackupAction.RUN).notes()).isEmpty();
      assertUpToDate(store);
      Map<String, byte[]> before = store.target.files();

      byte[] extended = Arrays.copyOf(SCRIPT, SCRIPT.length + 1);
      store.target.write(ReaderFiles.SCRIPT, extended, extended.length);
      store.target.breakSector("backup-format.md", 0);
      assertThat(store.run(BackupAction.VERIFY).failures()).isEmpty();
      assertThat(store.run(BackupAction.RUN).notes())
          .singleElement()
          .asString()
          .contains("read_backup.py", "was replaced");
      assertThat(store.prune("1d", false).failures()).isEmpty();

      assertUpToDate(store);
      Map<String, byte[]> after = store.target.files();
      assertThat(after.get("backup-format.md")).isNotSameAs(before.get("backup-format.md"));
      assertThat(after.get("README-millrace.txt")).isSameAs(before.get("README-millrace.txt"));
    }
  }

  @Test
  @Tag("slow")
  void aFileThatCannotBeWrittenIsReportedWithoutFailingTheBackup() {
    try (var store = new SavedStore(folder)) {
      store.target.misbehave(
          (fault, file) -> fault == Fault.FAILED_WRITE && file.equals(ReaderFiles.SCRIPT),
          Integer.MAX_VALUE);

      BackupReport report = store.run(BackupAction.RUN);

      assertThat(report.failures()).isEmpty();
      assertThat(report.notes())
          .singleElement()
          .asString()
          .contains("read_backup.py is not up to date");
      store.target.behave();
      store.snapshot();
      assertUpToDate(store);
    }
  }

  private static void assertUpToDate(SavedStore store) {
    for (String name : ReaderFiles.NAMES) {
      assertThat(store.target.files().get(name)).as(name).isEqualTo(ReaderFiles.content(name));
    }
  }
}
