package dev.millrace.worker.step;

import dev.millrace.base.ErrorCode;
import dev.millrace.base.MillraceException;
import dev.millrace.model.catalog.CatalogCommand.PublishFiles;
import dev.millrace.model.task.StepReport;
import java.util.function.Consumer;
import java.util.function.IntConsumer;

/// Tells a running step that it has more new files than it can publish. Not thread-safe.
///
/// Many tools fill their working folder with temporary files, and delete them at the end. So a step
/// that passes the limit first gets a warning, and only gets errors at [#MAX_AT_ONCE] files.
///
/// The limit exists because all files are committed in one log entry, which every master must hold
/// in its heap.
final class NewFileLimit implements IntConsumer {
  static final int MAX_AT_ONCE = 100_000;

  private static final String REMEDY =
      "keep temporary files in /tmp, and pack large sets of results into an archive";

  private final Consumer<String> onWarning;
  private boolean warned;

  NewFileLimit(Consumer<String> onWarning) {
    this.onWarning = onWarning;
  }

  /// @param files how many new files the step's writable binds are about to have
  /// @throws MillraceException TOO_LARGE
  @Override
  public void accept(int files) {
    if (files > MAX_AT_ONCE) {
      throw exceeded();
    }
    if (files > PublishFiles.FILES && !warned) {
      warned = true;
      onWarning.accept("millrace: this step " + StepReport.TOO_MANY_FILES + ": " + REMEDY + "\n");
    }
  }

  static MillraceException exceeded() {
    return new MillraceException(
        ErrorCode.TOO_LARGE,
        "step: it wrote or renamed more than %s files, which is the limit for one step: %s"
            .formatted(PublishFiles.FILES, REMEDY));
  }
}
