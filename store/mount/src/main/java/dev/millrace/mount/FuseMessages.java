package dev.millrace.mount;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.nio.ByteBuffer;
import java.nio.charset.CharacterCodingException;
import java.time.Instant;

/// Reads and writes the structures of the FUSE kernel protocol, which `linux/fuse.h` declares. Each
/// method is named after its structure, and works at the buffer's position.
final class FuseMessages {
  static final int TYPE_BITS = 0170000;

  /// Many programs size their buffers by `st_blksize`, and each write is a request.
  private static final int PREFERRED_IO_BYTES = 128 * 1024;

  private static final int SECTOR_BYTES = 512;
  private static final int STATFS_BLOCK_BYTES = 4096;
  private static final int STATFS_PADDING_BYTES = 28;
  private static final int DIRENT_HEAD_BYTES = 24;
  private static final int TYPE_SHIFT = 12;
  private static final int INIT_OUT_UNUSED_BYTES = 34;
  private static final int MAJOR_VERSION = 7;
  private static final int MINOR_VERSION = 31;

  /// Before this version of the protocol (Linux 3.15), the response to INIT ends after `max_write`.
  private static final int LONG_INIT = 23;

  /// The features that INIT enables if the kernel offers them: ASYNC_READ, ATOMIC_O_TRUNC,
  /// BIG_WRITES, PARALLEL_DIROPS and MAX_PAGES.
  private static final int WANTED_FEATURES = 1 | 1 << 3 | 1 << 5 | 1 << 18 | 1 << 22;

  private static final int WRITEBACK_CACHE = 1 << 16;
  private static final int CACHE_SYMLINKS = 1 << 23;

  /// Beyond `max_background`, the kernel queues the requests of all trees behind each other. With a
  /// high limit, one file's slow flush waits in [WriteQueues] instead.
  private static final short MAX_BACKGROUND_WITH_CACHE = 4096;

  private FuseMessages() {}

  /// The bits of `st_mode` for a kind of file.
  static int type(Entry.Kind kind) {
    return switch (kind) {
      case FILE -> 0100000;
      case FOLDER -> 0040000;
      case LINK -> 0120000;
      case PIPE -> 0010000;
      case SOCKET -> 0140000;
    };
  }

  /// Reads a string that ends with a zero byte. Fails with EILSEQ unless it is UTF-8.
  static String text(ByteBuffer in) {
    int start = in.position();
    int end = start;
    while (in.get(end) != 0) {
      end++;
    }
    in.position(end + 1);
    try {
      return UTF_8.newDecoder().decode(in.slice(start, end - start)).toString();
    } catch (CharacterCodingException _) {
      throw Errno.EILSEQ.errnoException();
    }
  }

  static String fileName(ByteBuffer in) {
    int start = in.position();
    String name = text(in);
    if (in.position() - start - 1 > TreePaths.NAME_BYTES) {
      throw Errno.ENAMETOOLONG.errnoException();
    }
    return name;
  }

  /// Writes `fuse_init_out`, given the kernel's version, read-ahead and offered features.
  static void initOut(
      ByteBuffer out, MountOptions options, int minorVersion, int readAheadBytes, int offered) {
    int wanted =
        WANTED_FEATURES
            | (options.isPrivate() ? CACHE_SYMLINKS : 0)
            | (options.cachesWrites() ? WRITEBACK_CACHE : 0);
    int features = offered & wanted;
    // Background requests, such as read-ahead, may occupy at most half of the threads.
    short background =
        options.cachesWrites() ? MAX_BACKGROUND_WITH_CACHE : (short) (options.maxThreads() / 2);
    out.putInt(MAJOR_VERSION).putInt(MINOR_VERSION).putInt(readAheadBytes).putInt(features);
    // max_background, congestion_threshold and max_write.
    out.putShort(background).putShort(background).putInt(FuseProtocol.MAX_WRITE_BYTES);
    if (minorVersion < LONG_INIT) {
      return;
    }
    out.putInt(1); // The granularity of times is 1 nanosecond.
    // max_pages. The kernel counts in its own pages, which may be larger than 4 KiB.
    out.putShort((short) (FuseProtocol.MAX_WRITE_BYTES / FuseDevice.pageBytes()));
    out.put(new byte[INIT_OUT_UNUSED_BYTES]);
  }

  /// What the kernel is told about a file or folder.
  ///
  /// @param nodeId 0 tells the kernel to remember that a name does not exist
  /// @param serialNumber the `st_ino` that programs see
  /// @param cacheSeconds how long the kernel may cache the name and the attributes
  record Description(long nodeId, long serialNumber, Entry entry, long cacheSeconds) {}

  /// Writes `fuse_entry_out`, the response to a lookup.
  static void entryOut(ByteBuffer out, Description file, Owner owner) {
    // nodeid, generation, entry_valid, attr_valid, and the two validities' nanoseconds.
    out.putLong(file.nodeId()).putLong(0);
    out.putLong(file.cacheSeconds()).putLong(file.cacheSeconds()).putLong(0);
    attr(out, file.serialNumber(), file.entry(), owner);
  }

  static void attrOut(ByteBuffer out, Description file, Owner owner) {
    // attr_valid, and then its nanoseconds and padding.
    out.putLong(file.cacheSeconds()).putLong(0);
    attr(out, file.serialNumber(), file.entry(), owner);
  }

  private static void attr(ByteBuffer out, long serialNumber, Entry entry, Owner owner) {
    Instant time = entry.modified();
    out.putLong(serialNumber).putLong(entry.sizeBytes());
    out.putLong(Math.ceilDiv(entry.sizeBytes(), SECTOR_BYTES));
    // atime, mtime and ctime are all the modification time: their seconds, then their nanoseconds.
    out.putLong(time.getEpochSecond())
        .putLong(time.getEpochSecond())
        .putLong(time.getEpochSecond());
    out.putInt(time.getNano()).putInt(time.getNano()).putInt(time.getNano());
    out.putInt(type(entry.kind()) | entry.mode()).putInt(entry.links());
    // uid, gid, rdev, blksize and flags.
    out.putInt(owner.user()).putInt(owner.group()).putInt(0).putInt(PREFERRED_IO_BYTES).putInt(0);
  }

  /// Writes `fuse_dirent`, one entry of a folder listing. Returns false, and writes nothing, if the
  /// entry doesn't fit.
  ///
  /// @param nextOffset the offset at which the listing continues after this entry
  static boolean dirent(
      ByteBuffer out, long serialNumber, long nextOffset, String name, Entry.Kind kind) {
    byte[] bytes = name.getBytes(UTF_8);
    int padding = Math.floorMod(-bytes.length, Long.BYTES);
    if (out.remaining() < DIRENT_HEAD_BYTES + bytes.length + padding) {
      return false;
    }
    out.putLong(serialNumber)
        .putLong(nextOffset)
        .putInt(bytes.length)
        .putInt(type(kind) >> TYPE_SHIFT);
    out.put(bytes).put(new byte[padding]);
    return true;
  }

  static void statfsOut(ByteBuffer out, long freeBytes) {
    long blocks = freeBytes / STATFS_BLOCK_BYTES;
    // The total, free and available blocks, and then the total and free inodes.
    out.putLong(blocks).putLong(blocks).putLong(blocks).putLong(0).putLong(0);
    out.putInt(STATFS_BLOCK_BYTES).putInt(TreePaths.NAME_BYTES).putInt(STATFS_BLOCK_BYTES);
    out.put(new byte[STATFS_PADDING_BYTES]);
  }
}
