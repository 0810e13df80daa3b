package dev.millrace.cli.workflow;

import static java.nio.charset.StandardCharsets.UTF_8;

import dev.millrace.base.ByteUnits;
import dev.millrace.base.Clock;
import dev.millrace.base.ErrorCode;
import dev.millrace.base.MillraceException;
import dev.millrace.cli.local.LocalErrors;
import dev.millrace.client.Files.PutRequest;
import dev.millrace.model.BucketName;
import dev.millrace.model.FileAttributes;
import dev.millrace.model.ObjectKey;
import dev.millrace.model.ObjectRef;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.FileVisitResult;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.nio.file.SimpleFileVisitor;
import java.nio.file.attribute.BasicFileAttributes;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicLong;

/// Uploads the local files that workflow steps read, to the bucket for job inputs. A file or folder
/// is uploaded once in a run, and again if it has changed. Thread-safe.
final class LocalUploads {
  static final int MAX_FILES = 10_000;
  static final long MAX_BYTES = 256 * ByteUnits.MIB;

  /// The age at which a file is uploaded again. Job inputs expire, and a step would see an expired
  /// folder as empty.
  private static final Duration MAX_AGE = Duration.ofDays(1);

  private record Upload(String key, long timeMillis) {}

  /// A file, link or folder as it was when the source of an upload was scanned.
  private record Item(Path path, boolean folder, long sizeBytes, FileAttributes attributes) {}

  private final dev.millrace.client.Files store;
  private final String prefix;
  private final Clock clock;
  private final AtomicLong uploads = new AtomicLong();

  /// The earlier uploads, by the scan of their source. Any change to a name, size, time or mode
  /// gives a different scan, and so causes a new upload.
  private final Map<List<Item>, Upload> sent = new ConcurrentHashMap<>();

  LocalUploads(dev.millrace.client.Files store, String run, Clock clock) {
    this.clock = clock;
    this.store = store;
    this.prefix = "workflows/" + run + "/";
  }

  /// Uploads a file or folder, and returns its key or prefix in [BucketName#INPUTS]. The source
  /// must not contain the mounted workflow folder, which this process serves and must never read.
  ///
  /// @throws MillraceException TOO_LARGE
  String upload(Path source) {
    long now = clock.currentMillis();
    sent.values().removeIf(upload -> now - upload.timeMillis() > MAX_AGE.toMillis());
    return sent.computeIfAbsent(scan(source), items -> new Upload(send(source, items), now)).key();
  }

  /// Uploads a step's standard input.
  ObjectRef upload(InputStream input) {
    var key = new ObjectKey(prefix + uploads.incrementAndGet() + "/stdin");
    return store.put(PutRequest.of(BucketName.INPUTS, key), input).ref();
  }

  private static List<Item> scan(Path source) {
    List<Item> items = new ArrayList<>();
    try {
      Files.walkFileTree(
          source,
          new SimpleFileVisitor<>() {
            private long totalBytes;

            @Override
            public FileVisitResult preVisitDirectory(Path path, BasicFileAttributes facts) {
              if (path.endsWith("__pycache__")) {
                return FileVisitResult.SKIP_SUBTREE;
              }
              return add(new Item(path, true, 0, FileAttributes.NONE));
            }

            @Override
            public FileVisitResult visitFile(Path path, BasicFileAttributes facts)
                throws IOException {
              return facts.isOther()
                  ? FileVisitResult.CONTINUE
                  : add(new Item(path, false, facts.size(), attributes(path, facts)));
            }

            private FileVisitResult add(Item item) {
              items.add(item);
              totalBytes += item.sizeBytes();
              if (items.size() > MAX_FILES || totalBytes > MAX_BYTES) {
                throw tooLarge(source);
              }
              return FileVisitResult.CONTINUE;
            }
          });
    } catch (IOException e) {
      throw LocalErrors.reading(source, e);
    }
    return items;
  }

  private static FileAttributes attributes(Path path, BasicFileAttributes facts)
      throws IOException {
    Optional<Instant> modified = Optional.of(facts.lastModifiedTime().toInstant());
    if (facts.isSymbolicLink()) {
      return new FileAttributes(FileAttributes.Kind.LINK, modified, Optional.empty(), false);
    }
    int mode = (Integer) Files.getAttribute(path, "unix:mode", LinkOption.NOFOLLOW_LINKS);
    return new FileAttributes(
        FileAttributes.Kind.FILE, modified, Optional.of(mode & FileAttributes.MODE_BITS), false);
  }

  private static MillraceException tooLarge(Path source) {
    return new MillraceException(
        ErrorCode.TOO_LARGE,
        "%s: it is outside the workflow's folder, and too large to send with a step (more than %s files or %s): store it in that folder with 'millrace put', and use that path"
            .formatted(WorkflowFolder.shown(source), MAX_FILES, ByteUnits.format(MAX_BYTES)));
  }

  private String send(Path source, List<Item> items) {
    Path name = source.getFileName();
    String root = prefix + uploads.incrementAndGet() + "/" + name;
    items.parallelStream()
        .forEach(item -> {
          String inner = source.relativize(item.path()).toString();
          put(item, root + (inner.isEmpty() ? "" : "/" + inner) + (item.folder() ? "/" : ""));
        });
    return Files.isDirectory(source) ? root + "/" : root;
  }

  private void put(Item item, String key) {
    try (InputStream body = open(item)) {
      store.put(PutRequest.of(BucketName.INPUTS, new ObjectKey(key)).with(item.attributes()), body);
    } catch (IOException e) {
      throw LocalErrors.reading(item.path(), e);
    }
  }

  private static InputStream open(Item item) throws IOException {
    if (item.attributes().link()) {
      return new ByteArrayInputStream(
          Files.readSymbolicLink(item.path()).toString().getBytes(UTF_8));
    }
    return item.folder() ? InputStream.nullInputStream() : Files.newInputStream(item.path());
  }
}
