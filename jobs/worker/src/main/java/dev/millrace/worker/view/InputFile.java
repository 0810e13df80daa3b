package dev.millrace.worker.view;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import dev.millrace.base.ErrorCode;
import dev.millrace.base.MillraceException;
import dev.millrace.mount.BucketTree;
import dev.millrace.program.PieceInput;
import dev.millrace.program.Segment;
import dev.millrace.program.StoredFile;
import java.io.IOException;
import java.io.OutputStream;

/// Presents one whole input of a task as a file that a command can open by path, for one execution
/// of the command. Reads are serialized, because only one thread at a time may use the task's
/// `PieceInput`.
public final class InputFile implements StoredFile {
  private final PieceInput input;
  private final Segment segment;
  private final byte[] buffer;

  @GuardedBy("this")
  private boolean closed;

  /// Creates the file. Nothing else may use `input` or `buffer` until the command has ended.
  public InputFile(PieceInput input, Segment segment, byte[] buffer) {
    this.input = input;
    this.segment = segment;
    this.buffer = buffer;
  }

  /// Returns the file name to show to the command. It is the last part of the input's name, because
  /// many tools look at the extension.
  String name() {
    String last = segment.label().substring(segment.label().lastIndexOf('/') + 1);
    return BucketTree.isFileName(last) && !last.equals("-") ? last : "input";
  }

  @Override
  public long sizeBytes() {
    return segment.lengthBytes();
  }

  @Override
  public void transferTo(long offset, long length, OutputStream sink) {
    for (long done = 0; done < length; ) {
      done += copyBlock(offset + done, (int) Math.min(buffer.length, length - done), sink);
    }
  }

  private synchronized int copyBlock(long offset, int length, OutputStream sink) {
    if (closed) {
      throw new MillraceException(ErrorCode.CANCELLED, "input: its run has ended: read it earlier");
    }
    int count = input.read(segment, offset, buffer, 0, length);
    try {
      sink.write(buffer, 0, count);
    } catch (IOException e) {
      throw new MillraceException(
          ErrorCode.IO_ERROR, "copy of an input: " + e.getMessage() + ": check the disk", e);
    }
    return count;
  }

  /// Waits for any read in progress, and rejects later ones.
  synchronized void close() {
    closed = true;
  }
}
