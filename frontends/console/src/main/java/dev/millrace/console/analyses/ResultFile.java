package dev.millrace.console.analyses;

import dev.millrace.base.ErrorCode;
import dev.millrace.base.MillraceException;
import dev.millrace.client.Millrace;
import dev.millrace.client.operation.ResultOperations;
import dev.millrace.client.operation.ResultOperations.ResultPart;
import dev.millrace.tables.Source;
import java.util.Base64;

/// One file of an analysis result, for a user who may read the analysed recording but not the
/// result folder. Each read is a call to the analysis service, and fails if the file's version has
/// changed since it was opened.
///
/// @param head the response to a zero-length read, which gives the file's version, size and time
record ResultFile(Millrace millrace, ResultFolder folder, String name, ResultPart head)
    implements Source {
  static ResultFile open(Millrace millrace, ResultFolder folder, String name) {
    return new ResultFile(millrace, folder, name, part(millrace, folder, name, 0, 0));
  }

  private static ResultPart part(
      Millrace millrace, ResultFolder folder, String name, long offset, int length) {
    return millrace.call(
        ResultOperations.READ,
        new ResultOperations.ReadResult(folder.bucket(), folder.path(), name, offset, length));
  }

  @Override
  public long sizeBytes() {
    return head.sizeBytes();
  }

  @Override
  public int read(long position, byte[] target, int offset, int length) {
    ResultPart part =
        part(millrace, folder, name, position, Math.min(length, ResultOperations.MOST_BYTES));
    if (!part.version().equals(head.version())) {
      throw new MillraceException(
          ErrorCode.INPUT_CHANGED,
          "analysis: it has been run again since this page loaded: reload the page");
    }
    byte[] bytes = Base64.getDecoder().decode(part.bytes());
    System.arraycopy(bytes, 0, target, offset, bytes.length);
    return bytes.length;
  }
}
