package dev.millrace.cli.jobs;

import static java.nio.charset.StandardCharsets.UTF_8;
import static java.util.stream.Collectors.toSet;

import dev.millrace.base.Digests;
import dev.millrace.base.Text;
import dev.millrace.cli.command.Session;
import dev.millrace.local.PathNames;
import java.io.ByteArrayOutputStream;
import java.io.FilterOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Comparator;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Stream;

/// Remembers the results of queries over local files, so that a later query notices one among the
/// files that it was computed from. Not thread-safe.
///
/// A result is recognized by its size and first bytes, so it may be printed, renamed or copied. Its
/// record is a file in the home, named `SIZE-SHA256`, with the SHA-256 of each source's path.
final class LocalResults {
  private static final int MAX_RECORDS = 1000;
  private static final int MAX_SOURCES = 1000;
  private static final int HEAD_BYTES = 1 << 16;

  private final Path records;
  private final Map<String, Path> inputs;
  private final Session session;
  private final Map<String, List<String>> sourcesByResult = new TreeMap<>();
  private final ByteArrayOutputStream printedHead = new ByteArrayOutputStream();
  private long printedBytes;

  /// @param inputs the query's local files, by their labels
  LocalResults(Map<String, Path> inputs, Session session) {
    this.records = session.home().resolve("outputs/queries");
    this.inputs = new TreeMap<>(inputs);
    // With `> data/total.csv`, the shell has put an empty file for the result among the inputs.
    this.inputs
        .values()
        .removeIf(file -> !Files.isRegularFile(file) || file.toFile().length() == 0);
    this.session = session;
  }

  /// Returns the labels of the inputs that are earlier results, each with the labels of the inputs
  /// that it was computed from.
  Map<String, List<String>> find() {
    try {
      Set<String> sizes =
          (inputs.size() < 2 ? List.<Path>of() : list())
              .stream().map(it -> it.toFile().getName().split("-", 2)[0]).collect(toSet());
      for (Map.Entry<String, Path> input : inputs.entrySet()) {
        if (sizes.contains(Long.toString(input.getValue().toFile().length()))) {
          Set<String> sources = sourcesIn(recordOf(input.getValue()));
          // A query can reproduce one of its sources, which doesn't make that file a result.
          if (!sources.isEmpty() && !sources.contains(key(input.getValue()))) {
            sourcesByResult.put(
                input.getKey(),
                inputs.entrySet().stream()
                    .filter(it -> sources.contains(key(it.getValue())))
                    .map(Map.Entry::getKey)
                    .toList());
          }
        }
      }
    } catch (IOException e) {
      warn(e);
    }
    return sourcesByResult;
  }

  /// Returns an output that lets [#add] see a result on standard output.
  RunOutput watching(RunOutput output) {
    if (inputs.isEmpty() || !(output instanceof RunOutput.Standard(OutputStream standard))) {
      return output;
    }
    return new RunOutput.Standard(
        new FilterOutputStream(standard) {
          @Override
          public void write(byte[] bytes, int offset, int length) throws IOException {
            printedHead.write(bytes, offset, Math.min(length, HEAD_BYTES - printedHead.size()));
            printedBytes += length;
            out.write(bytes, offset, length);
          }
        });
  }

  /// Records the result that was delivered to `output`.
  void add(RunOutput output) {
    try {
      if (inputs.isEmpty()) {
        return;
      }
      if (output instanceof RunOutput.Local local && Files.isRegularFile(local.target())) {
        save(recordOf(local.target()));
      } else if (printedBytes > 0) {
        save(recordOf(printedBytes, printedHead.toByteArray()));
      }
    } catch (IOException e) {
      warn(e);
    }
  }

  private void save(Path record) throws IOException {
    Set<String> sources = sourcesIn(record);
    for (Map.Entry<String, Path> input : inputs.entrySet()) {
      if (sources.size() < MAX_SOURCES && !sourcesByResult.containsKey(input.getKey())) {
        sources.add(key(input.getValue()));
      }
    }
    Files.createDirectories(records);
    Files.write(record, sources);
    List<Path> all = list();
    if (all.size() > MAX_RECORDS) {
      Files.deleteIfExists(
          all.stream()
              .min(Comparator.comparingLong(it -> it.toFile().lastModified()))
              .orElseThrow());
    }
  }

  private List<Path> list() throws IOException {
    try (Stream<Path> all = Files.isDirectory(records) ? Files.list(records) : Stream.empty()) {
      return all.toList();
    }
  }

  private static Set<String> sourcesIn(Path record) throws IOException {
    return new HashSet<>(Files.exists(record) ? Files.readAllLines(record) : List.of());
  }

  private Path recordOf(Path file) throws IOException {
    try (InputStream in = Files.newInputStream(file)) {
      return recordOf(Files.size(file), in.readNBytes(HEAD_BYTES));
    }
  }

  private Path recordOf(long sizeBytes, byte[] head) {
    return records.resolve(sizeBytes + "-" + Text.hex(Digests.sha256().digest(head)));
  }

  private static String key(Path source) {
    return Text.hex(
        Digests.sha256().digest(LocalInputs.realPath(source).toString().getBytes(UTF_8)));
  }

  private void warn(IOException cause) {
    session.printNotice(
        "%s: the list of query results can't be used (%s): keep results out of the folders that you query"
            .formatted(PathNames.shown(records), cause.getMessage()));
  }
}
