package dev.millrace.worker.each;

import dev.millrace.base.BlockOutput;
import dev.millrace.base.EncryptedTempFile;
import dev.millrace.base.ErrorCode;
import dev.millrace.base.MillraceException;
import dev.millrace.model.TaskResult;
import dev.millrace.program.StageInput;
import dev.millrace.program.TaskContext;
import java.io.BufferedOutputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;

/// An encrypted temporary file that passes data, in parts, from one phase of a task to the next.
/// Not thread-safe.
public final class Spool extends BlockOutput implements StageInput {
  private static final int BUFFER_BYTES = 1 << 16;

  private final EncryptedTempFile file;
  private final OutputStream output;
  private final TaskContext context;
  private final List<TaskResult> parts = new ArrayList<>();

  /// The start of each part, and then the start of the part that is being written.
  private final List<Long> starts = new ArrayList<>(List.of(0L));

  private Spool(EncryptedTempFile file, TaskContext context) {
    this.file = file;
    this.output = new BufferedOutputStream(file.output(), BUFFER_BYTES);
    this.context = context;
  }

  public static Spool open(Path folder, TaskContext context) throws IOException {
    return new Spool(EncryptedTempFile.create(Files.createDirectories(folder)), context);
  }

  @Override
  public void write(byte[] source, int offset, int length) throws IOException {
    context.check();
    output.write(source, offset, length);
  }

  /// Ends the current part, and records it as the output of the given task.
  void endPart(TaskResult task) throws IOException {
    parts.add(task);
    endPart();
  }

  /// Ends the current part, and returns its size.
  public long endPart() throws IOException {
    output.flush();
    long start = starts.getLast();
    starts.add(file.sizeBytes());
    return file.sizeBytes() - start;
  }

  @Override
  public List<TaskResult> parts() {
    return parts;
  }

  @Override
  public int read(int part, long position, byte[] target, int offset, int length) {
    context.check();
    long from = starts.get(part) + position;
    int count = Math.clamp(starts.get(part + 1) - from, 0, length);
    try {
      return file.read(ByteBuffer.wrap(target, offset, count), from);
    } catch (IOException e) {
      throw new MillraceException(
          ErrorCode.IO_ERROR,
          "scratch file of a worker: " + e.getMessage() + ": check its disk",
          e);
    }
  }

  @Override
  public void close() {
    file.close();
  }
}
