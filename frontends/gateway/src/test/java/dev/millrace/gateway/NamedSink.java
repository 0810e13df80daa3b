package dev.millrace.gateway;

import dev.millrace.client.FileSink;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.nio.file.Path;
import java.util.Optional;

/// A place that counts what is written from here.
class NamedSink extends FileSink {
  private final Path path;
  final ByteArrayOutputStream here = new ByteArrayOutputStream();
  long told;
  Optional<IOException> failure = Optional.empty();

  NamedSink(Path path) {
    this.path = path;
  }

  @Override
  public Optional<Path> path() {
    return Optional.of(path);
  }

  @Override
  public void writtenElsewhere(long bytes) throws IOException {
    told = bytes;
  }

  @Override
  public void failedElsewhere(IOException why) {
    failure = Optional.of(why);
  }

  @Override
  public void write(byte[] source, int offset, int length) {
    here.write(source, offset, length);
  }
}
