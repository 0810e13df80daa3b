package dev.millrace.worker.executable;

import dev.millrace.base.ByteUnits;
import dev.millrace.model.ObjectRef;
import dev.millrace.model.image.ImageSettings;
import dev.millrace.sandbox.EnvironmentFolder;
import java.io.IOException;
import java.io.InputStream;
import java.math.BigInteger;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/// Stops the unpacking of a container image as soon as it has too many entries or bytes. The client
/// checks the same limits when it stores an image, but a user could store an archive without going
/// through the client.
///
/// It reads the output of `tar -vv --numeric-owner`, which has one line for each entry and for each
/// folder that an entry implies. `tar` prints an entry before it writes the content. Not
/// thread-safe.
final class ImageLimits implements ProgramRun.Sink {
  /// Large enough to list the maximum number of entries with the longest paths that a client
  /// stores.
  static final long MAX_LISTING_BYTES = 2 * ByteUnits.GIB;

  /// The start of a line, such as `-rw-r--r-- 0/0 1234 2024-01-01`.
  private static final Pattern SIZE = Pattern.compile("\\S+ +\\S+ +(\\d+) ");

  private static final int START_CHARS = 100;
  private static final int BUFFER_BYTES = (int) (64 * ByteUnits.KIB);

  private final ObjectRef name;
  private long remainingBytes = EnvironmentFolder.MAX_BYTES;

  /// The number of entries so far. It starts at -1 because the root folder doesn't count.
  private int entries = -1;

  ImageLimits(ObjectRef name) {
    this.name = name;
  }

  @Override
  public void readFrom(InputStream listing) throws IOException {
    var start = new StringBuilder();
    byte[] buffer = new byte[BUFFER_BYTES];
    for (int length; (length = listing.read(buffer)) >= 0; ) {
      for (int i = 0; i < length; i++) {
        if (buffer[i] == '\n') {
          count(start);
          start.setLength(0);
        } else if (start.length() < START_CHARS) {
          start.append((char) Byte.toUnsignedInt(buffer[i]));
        }
      }
    }
  }

  private void count(CharSequence line) {
    if (++entries > ImageSettings.MAX_ENTRIES) {
      throw tooLarge(ImageSettings.MAX_ENTRIES + " entries");
    }
    Matcher size = SIZE.matcher(line);
    if (size.lookingAt()) {
      var bytes = new BigInteger(size.group(1));
      if (bytes.compareTo(BigInteger.valueOf(remainingBytes)) > 0) {
        throw tooLarge(ByteUnits.format(EnvironmentFolder.MAX_BYTES));
      }
      remainingBytes -= bytes.longValue();
    }
  }

  private RuntimeException tooLarge(String limit) {
    return EnvironmentSetup.refused(
        name,
        "the image has more than %s: build a smaller image, and pass data files with --with"
            .formatted(limit));
  }
}
