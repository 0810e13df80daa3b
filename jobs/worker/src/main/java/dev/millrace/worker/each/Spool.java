package dev.millrace.worker.each;

import dev.millrace.base.ErrorCode;
import dev.millrace.base.MillraceException;
import dev.millrace.model.TaskResult;
import dev.millrace.program.StageInput;
import dev.millrace.program.TaskContext;
import java.io.IOException;
import java.io.OutputStream;
import java.io.RandomAccessFile;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;

/// What the tasks of one stage write for the next stage of the same input. It is a file without a
/// name, so nothing is left when the process ends. One thread at a time may use it.
final class Spool extends OutputStream implements StageInput {
  private final RandomAccessFile file;
  private final TaskContext context;
  private final List<TaskResult> parts = new ArrayList<>();

  /// The start of each part, and then the start of the part that is being written.
  private final List<Long> starts = new ArrayList<>(List.of(0L));

  private Spool(RandomAccessFile file, TaskContext context) {
    this.file = file;
    this.context = context;
  }

  static Spool open(Path folder, TaskContext context) throws IOException {
    Path path = Files.createTempFile(Files.createDirectories(folder), "stage", "");
    try {
      return new Spool(new RandomAccessFile(path.toFile(), "rw"), context);
    } finally {
      Files.delete(path);
    }
  }

  @Override
  public void write(int value) throws IOException {
    write(new byte[] {(byte) value}, 0, 1);
  }

  @Override
  public void write(byte[] source, int offset, int length) throws IOException {
    context.check();
    file.write(source, offset, length);
  }

  /// What was written since the last call is the output of this task.
  void endPart(TaskResult task) throws IOException {
    parts.add(task);
    starts.add(file.length());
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
      file.seek(from);
      file.readFully(target, offset, count);
      return count;
    } catch (IOException e) {
      throw new MillraceException(
          ErrorCode.IO_ERROR,
          "scratch file of a worker: " + e.getMessage() + ": check its disk",
          e);
    }
  }

  @Override
  public void close() throws IOException {
    file.close();
  }
}
