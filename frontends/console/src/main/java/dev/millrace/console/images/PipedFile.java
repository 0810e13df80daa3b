package dev.millrace.console.images;

import dev.millrace.base.LruMap;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.TreeMap;
import javax.imageio.stream.ImageInputStream;
import javax.imageio.stream.ImageInputStreamImpl;

/// Gives the image decoder random access to a stored file. The decoder ([DecoderMain]) is a
/// sandboxed process, which requests blocks of the file from the gateway by writing to `out`, and
/// receives them on `in`. Blocks are fetched only as needed, so that any page of a large multi-page
/// TIFF can be shown without reading the others. Not thread-safe.
final class PipedFile {
  private static final int BLOCK_BYTES = 32 << 10;
  private static final int MAX_READ_AHEAD_BLOCKS = 256;

  private final DataInputStream in;
  private final DataOutputStream out;
  private final long sizeBytes;
  private final LruMap<Long, byte[]> blocks = new LruMap<>(4 * MAX_READ_AHEAD_BLOCKS);
  private final NavigableMap<Long, Byte> patches = new TreeMap<>();

  /// The index of the block after the last one that was fetched.
  private long nextBlock;

  private int readAheadBlocks = 16;

  PipedFile(DataInputStream in, DataOutputStream out, long sizeBytes) {
    this.in = in;
    this.out = out;
    this.sizeBytes = sizeBytes;
  }

  /// Makes later reads return these bytes at an offset. The stored file doesn't change.
  void patch(long offset, byte[] bytes) {
    for (int i = 0; i < bytes.length; i++) {
      patches.put(offset + i, bytes[i]);
    }
  }

  /// Opens a stream at the start of the file. It needn't be closed.
  ImageInputStream open() {
    return new Cursor();
  }

  private byte[] block(long index) throws IOException {
    Optional<byte[]> cached = blocks.get(index);
    if (cached.isPresent()) {
      return cached.get();
    }
    // Double the read-ahead while the file is read sequentially. After a seek, fetch one block.
    readAheadBlocks = index == nextBlock ? Math.min(2 * readAheadBlocks, MAX_READ_AHEAD_BLOCKS) : 1;
    long offset = index * BLOCK_BYTES;
    int length = (int) Math.min((long) readAheadBlocks * BLOCK_BYTES, sizeBytes - offset);
    out.writeByte(DecoderMain.READ);
    out.writeLong(offset);
    out.writeInt(length);
    out.flush();
    for (nextBlock = index; length > 0; length -= BLOCK_BYTES) {
      byte[] block = new byte[Math.min(length, BLOCK_BYTES)];
      in.readFully(block);
      blocks.put(nextBlock++, block);
    }
    return blocks.get(index).orElseThrow();
  }

  private final class Cursor extends ImageInputStreamImpl {
    private final byte[] single = new byte[1];

    @Override
    public int read() throws IOException {
      return read(single, 0, 1) < 0 ? -1 : single[0] & 0xff;
    }

    // The superclass reads a number with one call, so this must not stop at the end of a block.
    @Override
    public int read(byte[] target, int offset, int length) throws IOException {
      bitOffset = 0;
      if (length > 0 && streamPos >= sizeBytes) {
        return -1;
      }
      long start = streamPos;
      int done = 0;
      while (done < length && streamPos < sizeBytes) {
        byte[] block = block(streamPos / BLOCK_BYTES);
        int from = (int) (streamPos % BLOCK_BYTES);
        int count = Math.min(length - done, block.length - from);
        System.arraycopy(block, from, target, offset + done, count);
        done += count;
        streamPos += count;
      }
      patches
          .subMap(start, streamPos)
          .forEach((at, value) -> target[offset + (int) (at - start)] = value);
      return done;
    }

    @Override
    public long length() {
      return sizeBytes;
    }
  }
}
