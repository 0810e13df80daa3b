package dev.millrace.console.images;

import com.twelvemonkeys.imageio.metadata.tiff.TIFF;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import javax.imageio.stream.ImageInputStream;

/// The pages of a TIFF or BigTIFF file, which form a linked list of image file directories (IFDs).
///
/// The TIFF library parses every directory before it decodes anything, which is too slow for a
/// large stack. This class follows only the links, and then presents one page as the whole file.
final class TiffPages {
  private final PipedFile file;
  private final ByteOrder order;
  private final int linkBytes;

  /// The offsets of the links: the one in the header, and then the one that ends each directory.
  /// Link `n` therefore points to page `n`. A link whose value is 0 ends the list.
  private final List<Long> links = new ArrayList<>();

  private boolean complete;

  private TiffPages(PipedFile file, ByteOrder order, boolean big) {
    this.order = order;
    this.file = file;
    this.linkBytes = big ? Long.BYTES : Integer.BYTES;
  }

  /// Finds up to `limit` pages. Returns empty for a file in another format.
  static Optional<TiffPages> of(PipedFile file, int limit) throws IOException {
    ImageInputStream in = file.open();
    // The header starts with "II" (0x4949) for little-endian or "MM" (0x4d4d) for big-endian,
    // followed by the version: 42 for TIFF, or 43 for BigTIFF.
    int order = in.readShort();
    in.setByteOrder(order == 0x4949 ? ByteOrder.LITTLE_ENDIAN : ByteOrder.BIG_ENDIAN);
    int version = in.readShort();
    if ((order != 0x4949 && order != 0x4d4d) || (version != 42 && version != 43)) {
      return Optional.empty();
    }
    var pages = new TiffPages(file, in.getByteOrder(), version == 43);
    pages.follow(in, limit);
    return Optional.of(pages);
  }

  /// Follows the chain of directories and records up to `limit` pages. Stops early at a link that
  /// leads out of the file or back to an earlier page.
  private void follow(ImageInputStream in, int limit) throws IOException {
    boolean big = linkBytes == Long.BYTES;
    long last = in.length() - linkBytes;
    Set<Long> seen = new HashSet<>();
    // The header's link is at offset 4 in TIFF and 8 in BigTIFF, which equals the size of a link.
    for (long link = linkBytes; link > 0 && link <= last; ) {
      links.add(link);
      in.seek(link);
      long directory = big ? in.readLong() : in.readUnsignedInt();
      complete = directory == 0;
      if (directory <= 0 || directory > last || count() == limit || !seen.add(directory)) {
        return;
      }
      in.seek(directory);
      // A directory is an entry count (2 bytes, or 8 in BigTIFF), its entries (12 bytes each, or
      // 20), and then the link.
      link = directory + (big ? 8 + 20 * in.readLong() : 2 + 12L * in.readUnsignedShort());
    }
  }

  int count() {
    return links.size() - 1;
  }

  /// Whether the list ends after the pages that were counted.
  boolean allPagesCounted() {
    return complete;
  }

  /// Makes a page, counted from 0, the only one that readers of the file see.
  void select(int page) throws IOException {
    byte[] link = new byte[linkBytes];
    ImageInputStream in = file.open();
    in.seek(links.get(page));
    in.readFully(link);
    // Point the header at the page, and zero the page's own link to end the list there.
    file.patch(links.getFirst(), link);
    file.patch(links.get(page + 1), new byte[linkBytes]);
  }

  /// Makes readers see a single SHORT value for a tag of the selected page, if the page has the
  /// tag.
  void override(int tag, int value) throws IOException {
    boolean big = linkBytes == Long.BYTES;
    // Build the replacement entry: tag, type, number of values, and value. The last two fields are
    // each as wide as a link.
    ByteBuffer entry = ByteBuffer.allocate(4 + 2 * linkBytes).order(order);
    entry.putShort((short) tag).putShort(TIFF.TYPE_SHORT);
    (big ? entry.putLong(1) : entry.putInt(1)).putShort((short) value);
    ImageInputStream in = file.open();
    in.setByteOrder(order);
    // Follow the header's link to the selected page, and scan its entries for the tag.
    in.seek(links.getFirst());
    in.seek(big ? in.readLong() : in.readUnsignedInt());
    for (long left = big ? in.readLong() : in.readUnsignedShort(); left > 0; left--) {
      long offset = in.getStreamPosition();
      if (in.readUnsignedShort() == tag) {
        file.patch(offset, entry.array());
      }
      in.seek(offset + entry.capacity());
    }
  }
}
