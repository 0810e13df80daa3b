package dev.millrace.worker.executable;

import dev.millrace.base.MillraceException;
import dev.millrace.program.StoredFile;
import java.io.IOException;
import java.io.OutputStream;

/// A program's standard input. Its failures have their own type, so that code which copies data
/// into it can tell a program that stopped reading from data that could not be read.
final class StdinPipe extends OutputStream {
  /// The program has exited or closed its standard input.
  static final class BrokenPipeException extends IOException {
    private static final long serialVersionUID = 1;

    BrokenPipeException(IOException cause) {
      super(cause.getMessage(), cause);
    }
  }

  private interface Operation {
    void run() throws IOException;
  }

  private final OutputStream pipe;

  StdinPipe(OutputStream pipe) {
    this.pipe = pipe;
  }

  @Override
  public void write(int value) throws IOException {
    attempt(() -> pipe.write(value));
  }

  @Override
  public void write(byte[] bytes, int offset, int length) throws IOException {
    attempt(() -> pipe.write(bytes, offset, length));
  }

  @Override
  public void flush() throws IOException {
    attempt(pipe::flush);
  }

  @Override
  public void close() throws IOException {
    attempt(pipe::close);
  }

  private static void attempt(Operation operation) throws BrokenPipeException {
    try {
      operation.run();
    } catch (IOException e) {
      throw new BrokenPipeException(e);
    }
  }

  /// Copies a file to a command's standard input. A command may stop reading early, which breaks
  /// the pipe. `transferTo` wraps that exception, so it is unwrapped here for [ProgramRun] to
  /// recognise.
  static void feed(StoredFile file, OutputStream pipe) throws IOException {
    try {
      file.transferTo(0, file.sizeBytes(), pipe);
    } catch (MillraceException e) {
      if (e.getCause() instanceof BrokenPipeException broken) {
        throw broken;
      }
      throw e;
    }
  }
}
