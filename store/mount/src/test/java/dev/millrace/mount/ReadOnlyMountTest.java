package dev.millrace.mount;

import static org.assertj.core.api.Assertions.assertThat;

import dev.millrace.base.ByteUnits;
import dev.millrace.base.Clock;
import dev.millrace.testkit.Tool;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// Counts the requests for attributes that a real kernel sends.
@Tag("needs:fuse")
@Tag("needs:python3")
final class ReadOnlyMountTest implements FileTree, FileTree.Handle {
  private final AtomicInteger stats = new AtomicInteger();

  /// The program alternates `fstat` and random reads, as SQLite does for separate statements.
  @Test
  void readingLeavesTheAttributesCached(@TempDir Path folder) throws Exception {
    String program =
        """
        import os
        file = os.open("database", os.O_RDONLY)
        print(sum(os.fstat(file).st_nlink * len(os.pread(file, 1, i << 20)) for i in range(200)))
        """;
    var options =
        new MountOptions(/* writable= */ false, /* allowOther= */ false, MountOptions.Cache.ALL);
    InodeTree root = new PathInodes(this, /* writable= */ false, Clock.system(), _ -> {});
    // The program changes its folder itself, because this process must not access its own mount.
    List<String> command = List.of("env", "-C", "mount", "python3", "-I", "-c", program);
    try (var _ =
        InodeMount.start(
            new MountPoint(folder.resolve("mount")),
            Owner::ofThisProcess,
            options,
            Optional.of(root),
            Clock.system(),
            _ -> {},
            _ -> {})) {
      assertThat(Tool.run(folder, new byte[0], command).output()).asString().isEqualTo("200\n");
    }
    assertThat(stats).hasValueBetween(1, 3);
  }

  @Override
  public Entry stat(String path) {
    stats.addAndGet(path.isEmpty() ? 0 : 1);
    Entry.Kind kind = path.isEmpty() ? Entry.Kind.FOLDER : Entry.Kind.FILE;
    return new Entry(kind, ByteUnits.GIB, Instant.EPOCH, 0555, /* links= */ 1);
  }

  @Override
  public Map<String, Entry.Kind> list(String folder) {
    return Map.of();
  }

  @Override
  public Handle openToRead(String path) {
    return this;
  }

  @Override
  public void read(ByteBuffer target, long offset) {
    target.put(new byte[target.remaining()]);
  }

  @Override
  public void close() {}
}
