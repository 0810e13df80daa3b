package dev.millrace.content;

import static java.lang.Integer.rotateLeft;

import dev.millrace.base.Check;
import dev.millrace.base.Text;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.util.stream.IntStream;

/// An MD5 implementation (RFC 1321) whose state can be saved and resumed in another process, which
/// the JDK's doesn't allow. Not thread-safe.
///
/// The state is persisted, so its layout must never change. Numbers are little-endian, sizes are in
/// bytes, and A to D are MD5's four state words.
///
/// ```
/// | input length: 8 | A: 4 | B: 4 | C: 4 | D: 4 | the input after the last whole block: 0 to 63 |
/// ```
public final class ResumableMd5 implements AsyncMd5.Digest {
  private static final int BLOCK_BYTES = 64;
  private static final int HEAD_BYTES = 24;

  /// The table T of RFC 1321, section 3.4, which has a constant for each of the 64 steps.
  private static final int[] SINES =
      IntStream.rangeClosed(1, 64)
          .map(i -> (int) (long) (Math.abs(StrictMath.sin(i)) * 0x1p32))
          .toArray();

  /// The state words A, B, C and D, with their initial values from the RFC.
  private final int[] sums = {0x67452301, 0xefcdab89, 0x98badcfe, 0x10325476};

  /// Buffers the input after the last whole block. The first `restBytes()` bytes are valid.
  private final byte[] rest = new byte[BLOCK_BYTES];

  /// The block that is being compressed, as 32-bit words.
  private final int[] words = new int[16];

  private long countBytes;

  /// Continues from a [#state].
  public static ResumableMd5 resume(byte[] state) {
    ResumableMd5 md5 = new ResumableMd5();
    ByteBuffer in = littleEndian(state);
    md5.countBytes = in.getLong();
    Check.that(state.length == HEAD_BYTES + md5.restBytes(), "state of %d bytes", state.length);
    in.asIntBuffer().get(md5.sums);
    in.get(HEAD_BYTES, md5.rest, 0, md5.restBytes());
    return md5;
  }

  /// Returns the state needed to resume. It contains up to 63 bytes of the input.
  public byte[] state() {
    byte[] state = new byte[HEAD_BYTES + restBytes()];
    littleEndian(state).putLong(countBytes).asIntBuffer().put(sums);
    System.arraycopy(rest, 0, state, HEAD_BYTES, restBytes());
    return state;
  }

  @Override
  public void update(byte[] source, int offset, int length) {
    ByteBuffer in = littleEndian(source);
    for (int at = offset, end = offset + length; at < end; ) {
      int buffered = restBytes();
      int count = Math.min(BLOCK_BYTES - buffered, end - at);
      // A whole block is compressed straight from `source`. Anything less is collected in `rest`.
      if (count == BLOCK_BYTES) {
        compress(in, at);
      } else {
        System.arraycopy(source, at, rest, buffered, count);
        if (buffered + count == BLOCK_BYTES) {
          compress(littleEndian(rest), 0);
        }
      }
      at += count;
      countBytes += count;
    }
  }

  /// The MD5 of the bytes so far. More bytes can follow.
  @Override
  public String hex() {
    // The padding is the byte 0x80, then zeros, then the length in bits as 8 bytes. There are just
    // enough zeros to end on a block boundary (55 = 64 - 1 - 8).
    byte[] padding = new byte[Math.floorMod(55 - restBytes(), BLOCK_BYTES) + 1 + Long.BYTES];
    littleEndian(padding).put((byte) 0x80).putLong(padding.length - Long.BYTES, countBytes << 3);
    // Pad a copy, so that this digest can continue.
    ResumableMd5 padded = resume(state());
    padded.update(padding, 0, padding.length);
    byte[] digest = new byte[16];
    littleEndian(digest).asIntBuffer().put(padded.sums);
    return Text.hex(digest);
  }

  private int restBytes() {
    return (int) (countBytes % BLOCK_BYTES);
  }

  private static ByteBuffer littleEndian(byte[] bytes) {
    return ByteBuffer.wrap(bytes).order(ByteOrder.LITTLE_ENDIAN);
  }

  /// Mixes one 64-byte block into the state. After the block is loaded, the four loops are the four
  /// rounds of RFC 1321, section 3.4. They use its functions F, G, H and I, in equivalent forms.
  private void compress(ByteBuffer in, int offset) {
    for (int i = 0; i < words.length; i++) {
      words[i] = in.getInt(offset + i * Integer.BYTES);
    }
    int a = sums[0];
    int b = sums[1];
    int c = sums[2];
    int d = sums[3];
    for (int i = 0; i < 16; i += 4) {
      a = b + rotateLeft(a + term(i, i) + (d ^ (b & (c ^ d))), 7);
      d = a + rotateLeft(d + term(i + 1, i + 1) + (c ^ (a & (b ^ c))), 12);
      c = d + rotateLeft(c + term(i + 2, i + 2) + (b ^ (d & (a ^ b))), 17);
      b = c + rotateLeft(b + term(i + 3, i + 3) + (a ^ (c & (d ^ a))), 22);
    }
    for (int i = 16; i < 32; i += 4) {
      a = b + rotateLeft(a + term(i, 5 * i + 1) + (c & ~d) + (b & d), 5);
      d = a + rotateLeft(d + term(i + 1, 5 * i + 6) + (b & ~c) + (a & c), 9);
      c = d + rotateLeft(c + term(i + 2, 5 * i + 11) + (a & ~b) + (d & b), 14);
      b = c + rotateLeft(b + term(i + 3, 5 * i + 16) + (d & ~a) + (c & a), 20);
    }
    for (int i = 32; i < 48; i += 4) {
      a = b + rotateLeft(a + term(i, 3 * i + 5) + (c ^ d ^ b), 4);
      d = a + rotateLeft(d + term(i + 1, 3 * i + 8) + (b ^ c ^ a), 11);
      c = d + rotateLeft(c + term(i + 2, 3 * i + 11) + (a ^ b ^ d), 16);
      b = c + rotateLeft(b + term(i + 3, 3 * i + 14) + (d ^ a ^ c), 23);
    }
    for (int i = 48; i < 64; i += 4) {
      a = b + rotateLeft(a + term(i, 7 * i) + (c ^ (b | ~d)), 6);
      d = a + rotateLeft(d + term(i + 1, 7 * i + 7) + (b ^ (a | ~c)), 10);
      c = d + rotateLeft(c + term(i + 2, 7 * i + 14) + (a ^ (d | ~b)), 15);
      b = c + rotateLeft(b + term(i + 3, 7 * i + 21) + (d ^ (c | ~a)), 21);
    }
    sums[0] += a;
    sums[1] += b;
    sums[2] += c;
    sums[3] += d;
  }

  /// Returns the RFC's `T[i] + X[k]`: a step's constant plus the block's word `word` modulo 16.
  private int term(int step, int word) {
    return SINES[step] + words[word & 15];
  }
}
