package dev.millrace.base.tar;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import dev.millrace.base.RawText;

/// One entry of a tar archive. Each character of `name` and `target` stands for one byte, so that
/// names that aren't valid UTF-8 are preserved.
///
/// @param target the target of a link
/// @param sizeBytes the length of the content in the archive, which is zero for anything but a file
public record TarEntry(
    String name, EntryType type, int mode, long modifiedSeconds, String target, long sizeBytes) {
  public enum EntryType {
    FILE,
    FOLDER,
    SYMLINK,
    HARD_LINK,
    DEVICE,
    PIPE
  }

  /// The name as [RawText], without a leading `./` or a folder's trailing slashes.
  public String path() {
    int from = name.startsWith("./") ? 2 : 0;
    int to = name.length();
    while (type == EntryType.FOLDER && to > from && name.charAt(to - 1) == '/') {
      to--;
    }
    return decode(name.substring(from, to));
  }

  static String decode(String bytes) {
    return RawText.of(bytes.getBytes(ISO_8859_1));
  }
}
