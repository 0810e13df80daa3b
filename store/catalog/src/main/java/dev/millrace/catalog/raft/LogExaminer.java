package dev.millrace.catalog.raft;

import dev.millrace.base.ErrorCode;
import dev.millrace.base.MillraceException;
import dev.millrace.catalog.state.EntryCodec;
import java.io.IOException;
import java.io.InputStream;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.StandardOpenOption;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Properties;
import java.util.function.Consumer;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.apache.ratis.proto.RaftProtos.LogEntryProto;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Checks the Raft log before Ratis (the Raft library) opens it, to tell a torn final write from
/// corruption. On its own, Ratis either refuses to start at any bad checksum, or discards
/// everything from the first bad entry on, including acknowledged entries.
///
/// The log consists of files called *segments*. Ratis appends only to the last, *open* segment.
///
/// For example, the open segment has entries 10 to 12. If a power failure left entry 12 half
/// written and nothing intact follows, that entry was never acknowledged and is removed. If entry
/// 11 is bad but 12 is intact, the check fails with CORRUPT_LOG, giving the file, offset, entry and
/// remedy. Any other bad checksum or missing entry fails in the same way.
///
/// The open segment is always rewritten and synced, even if all its entries are intact. Intact
/// entries aren't necessarily durable: bytes that a process left in the page cache, or whose
/// `fdatasync` failed, may be readable without being on disk.
final class LogExaminer {
  private static final Logger LOG = LoggerFactory.getLogger(LogExaminer.class);
  private static final Pattern CLOSED_SEGMENT = Pattern.compile("log_(\\d{1,19})-(\\d{1,19})");
  private static final Pattern OPEN_SEGMENT = Pattern.compile("log_inprogress_(\\d{1,19})");

  private final Path folder;

  /// The index of the first entry examined, or -1 before any.
  private long firstIndex = -1;

  /// The index of the last entry examined so far, or -1 before any.
  private long lastIndex = -1;

  private long lastTerm = 0;

  /// Creates an examiner for one log.
  ///
  /// @param folder the folder `current`, in which Ratis keeps the log
  LogExaminer(Path folder) {
    this.folder = folder;
  }

  /// The range of indexes in the log.
  ///
  /// @param firstIndex -1 if the log is empty
  /// @param lastIndex -1 if the log is empty
  record Finding(long firstIndex, long lastIndex) {
    boolean empty() {
      return lastIndex < 0;
    }
  }

  /// A segment, as its file name describes it.
  ///
  /// @param start the index of its first entry
  /// @param end the index of its last entry, or `Long.MAX_VALUE` if the segment is open
  private record Segment(Path path, long start, long end, boolean open) {}

  /// Checks all segments and the vote file, and removes a torn final write.
  ///
  /// @throws MillraceException CORRUPT_LOG, IO_ERROR, DISK_FULL, or HOME_VERSION if a newer release
  ///   wrote the log
  Finding examine() {
    try {
      List<Segment> segments = segments();
      for (int i = 0; i < segments.size(); i++) {
        Segment segment = segments.get(i);
        if (segment.open() && i < segments.size() - 1) {
          throw corrupt(segment.path(), 0, segment.start(), "an open segment is not the last one");
        }
        if (lastIndex >= 0 && segment.start() != lastIndex + 1) {
          throw corrupt(segment.path(), 0, lastIndex + 1, "the segment before it is missing");
        }
        examine(segment);
      }
      checkVote();
      return new Finding(firstIndex, lastIndex);
    } catch (IOException e) {
      throw CatalogFiles.failure(folder, e);
    }
  }

  /// Passes each entry to `reader`, in order. The log must have been examined first.
  void forEach(Consumer<LogEntryProto> reader) throws IOException {
    for (Segment segment : segments()) {
      SegmentFile file = new SegmentFile(segment.path());
      int offset = file.headerLength();
      while (offset < file.length()) {
        SegmentFile.Entry entry = file.entryAt(offset);
        if (entry == null) {
          break;
        }
        reader.accept(file.parseEntry(offset));
        offset = entry.end();
      }
    }
  }

  private List<Segment> segments() throws IOException {
    List<Segment> segments = new ArrayList<>();
    for (Path path : CatalogFiles.list(folder)) {
      String name = path.getFileName().toString();
      Matcher closed = CLOSED_SEGMENT.matcher(name);
      Matcher open = OPEN_SEGMENT.matcher(name);
      if (closed.matches()) {
        segments.add(
            new Segment(
                path,
                Long.parseLong(closed.group(1)),
                Long.parseLong(closed.group(2)),
                /* open= */ false));
      } else if (open.matches()) {
        segments.add(
            new Segment(path, Long.parseLong(open.group(1)), Long.MAX_VALUE, /* open= */ true));
      }
    }
    segments.sort(Comparator.comparingLong(Segment::start));
    return segments;
  }

  private void examine(Segment segment) throws IOException {
    SegmentFile file = new SegmentFile(segment.path());
    if (!file.headerIntact()) {
      // An open segment whose header was never completed holds no entries, so it can be deleted.
      if (segment.open() && file.neverWritten()) {
        Files.delete(segment.path());
        CatalogFiles.syncFolder(folder);
        return;
      }
      throw corrupt(segment.path(), 0, segment.start(), "its header is damaged");
    }
    int offset = file.headerLength();
    long next = segment.start();
    // Where the last entry with catalog commands begins. Other entries are Raft's own bookkeeping.
    int lastCommandOffset = -1;
    // Advance over the intact entries. `entryAt` returns null where there is no intact one.
    while (offset < file.length()) {
      SegmentFile.Entry entry = file.entryAt(offset);
      if (entry == null) {
        break;
      }
      if (entry.index() != next || entry.term() < lastTerm) {
        throw corrupt(segment.path(), offset, next, "another entry stands there");
      }
      recordEntry(entry);
      lastCommandOffset = entry.hasCommands() ? offset : lastCommandOffset;
      next++;
      offset = entry.end();
    }
    if (lastCommandOffset >= 0) {
      // Check that this release can read the entries. The data format never decreases, so it is
      // enough to check the last entry with commands.
      EntryCodec.requireSupportedFormat(
          file.parseEntry(lastCommandOffset).getStateMachineLogEntry().getLogData().toByteArray());
    }
    // Only the open segment may end in a torn write. A closed one must hold exactly the entries
    // that its name promises, followed by nothing but zeros.
    if (segment.open()) {
      finishOpen(file, offset, next);
    } else if (next != segment.end() + 1 || !file.zerosFrom(offset)) {
      throw corrupt(segment.path(), offset, next, "its checksum does not match");
    }
  }

  private void recordEntry(SegmentFile.Entry entry) {
    if (firstIndex < 0) {
      firstIndex = entry.index();
    }
    lastIndex = entry.index();
    lastTerm = entry.term();
  }

  /// Rewrites the open segment up to the end of its last intact entry. Any nonzero bytes after that
  /// must be a torn write, with no intact entry behind it.
  ///
  /// @param offset the end of the last intact entry
  /// @param next the index of the entry that would begin at `offset`
  private void finishOpen(SegmentFile file, int offset, long next) throws IOException {
    if (!file.zerosFrom(offset)) {
      if (file.findIntactEntryAfter(offset, next).isPresent() || !file.tornAt(offset)) {
        throw corrupt(file.path(), offset, next, "its checksum does not match");
      }
      LOG.warn("event=catalog-log-tail-cut file={} offset={} entry={}", file.path(), offset, next);
    }
    rewrite(file, offset);
  }

  private void rewrite(SegmentFile file, int length) throws IOException {
    Path fresh = file.path().resolveSibling(file.path().getFileName() + ".rewrite");
    try (FileChannel out =
        FileChannel.open(
            fresh,
            StandardOpenOption.CREATE,
            StandardOpenOption.WRITE,
            StandardOpenOption.TRUNCATE_EXISTING)) {
      ByteBuffer kept = ByteBuffer.wrap(file.firstBytes(length));
      while (kept.hasRemaining()) {
        out.write(kept);
      }
      out.force(true);
    }
    Files.move(
        fresh, file.path(), StandardCopyOption.ATOMIC_MOVE, StandardCopyOption.REPLACE_EXISTING);
    CatalogFiles.syncFolder(folder);
  }

  /// Checks the file in which Ratis stores its current term and its vote. The file has no checksum,
  /// so this only verifies that both fields exist, and that the term isn't older than the term of
  /// the log's last entry.
  private void checkVote() throws IOException {
    Path file = folder.resolve("raft-meta");
    if (!Files.exists(file)) {
      throw corrupt(file, 0, lastIndex, "it is missing");
    }
    Properties vote = new Properties();
    try (InputStream in = Files.newInputStream(file)) {
      vote.load(in);
      long term = Long.parseLong(vote.getProperty("term", "none"));
      if (term < lastTerm || vote.getProperty("votedFor") == null) {
        throw corrupt(
            file, 0, lastIndex, "its term " + term + " is older than the log's " + lastTerm);
      }
    } catch (IllegalArgumentException e) {
      throw corrupt(file, 0, lastIndex, "its term or vote can't be read");
    }
  }

  private static MillraceException corrupt(Path file, long offset, long entry, String why) {
    return new MillraceException(
        ErrorCode.CORRUPT_LOG,
        "catalog log %s, offset %s, entry %s: %s: restore the catalog with 'millrace catalog restore' or 'millrace catalog rebuild'"
            .formatted(file, offset, entry, why));
  }
}
