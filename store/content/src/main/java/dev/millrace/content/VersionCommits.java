package dev.millrace.content;

import dev.millrace.base.Bytes;
import dev.millrace.base.ErrorCode;
import dev.millrace.base.MillraceException;
import dev.millrace.base.Text;
import dev.millrace.content.ContentWriter.Written;
import dev.millrace.model.StoredVersion;
import dev.millrace.model.VersionWriteSpec;
import dev.millrace.model.catalog.CatalogCommand;
import dev.millrace.net.Catalog;
import java.util.Optional;
import java.util.function.Function;

/// Commits newly written content as a version, whether it came from a request body ([BodyCopy]) or
/// was sent directly to the storage nodes. Files, S3 objects and the parts of multipart uploads all
/// use this step, each with its own catalog command. Thread-safe.
record VersionCommits(Catalog catalog, ContentStore content) {
  /// Checks the MD5 and executes the command. On failure the chunks are freed, unless the catalog
  /// may have executed the command.
  ///
  /// @param command builds the command from the content's hexadecimal MD5. It may throw to reject
  ///   the content
  /// @throws MillraceException DIGEST_MISMATCH, or any failure of the command
  StoredVersion commit(
      VersionWriteSpec writeSpec,
      Written written,
      Optional<Bytes> expectedMd5,
      Function<String, CatalogCommand<StoredVersion>> command) {
    CatalogCommand<StoredVersion> built;
    try {
      built = command.apply(checkedMd5(writeSpec, written, expectedMd5));
    } catch (RuntimeException e) {
      content.discard(written.content());
      throw e;
    }
    try {
      return catalog.execute(built);
    } catch (MillraceException e) {
      if (!Catalog.mayHaveExecuted(e)) {
        content.discard(written.content());
      }
      throw e;
    }
  }

  private static String checkedMd5(
      VersionWriteSpec writeSpec, Written written, Optional<Bytes> expected) {
    String md5 =
        written
            .md5()
            .orElseThrow(() -> new IllegalStateException("bug: no MD5 of " + writeSpec.key()));
    String announced = expected.map(bytes -> Text.hex(bytes.toArray())).orElse(md5);
    if (!announced.equals(md5)) {
      throw new MillraceException(
          ErrorCode.DIGEST_MISMATCH,
          "body of %s/%s: its MD5 is %s, not %s as announced: send it again"
              .formatted(
                  writeSpec.bucket(), Text.printable(writeSpec.key().value()), md5, announced));
    }
    return md5;
  }
}
