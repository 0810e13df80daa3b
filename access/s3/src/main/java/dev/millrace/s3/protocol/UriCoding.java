package dev.millrace.s3.protocol;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static java.nio.charset.StandardCharsets.UTF_8;

import java.nio.ByteBuffer;
import java.nio.charset.CharacterCodingException;
import java.util.HexFormat;

/// Percent-encoding as S3 uses it: all but the unreserved characters of RFC 3986 are encoded.
public final class UriCoding {
  private static final HexFormat HEX = HexFormat.of().withUpperCase();

  private UriCoding() {}

  public static String encode(String text) {
    return encode(text, false);
  }

  /// Leaves slashes as they are.
  public static String encodePath(String text) {
    return encode(text, true);
  }

  private static String encode(String text, boolean path) {
    StringBuilder out = new StringBuilder(text.length());
    for (byte b : text.getBytes(UTF_8)) {
      if ((b >= 'a' && b <= 'z')
          || (b >= 'A' && b <= 'Z')
          || (b >= '0' && b <= '9')
          || "-._~".indexOf(b) >= 0
          || (path && b == '/')) {
        out.append((char) b);
      } else {
        HEX.toHexDigits(out.append('%'), b);
      }
    }
    return out.toString();
  }

  /// A text as it is in a header: one character for each byte of its UTF-8.
  public static String bytesOf(String text) {
    return new String(text.getBytes(UTF_8), ISO_8859_1);
  }

  /// The text of a header: UTF-8 where it is valid, otherwise Latin-1.
  public static String textOf(String header) {
    String text = new String(header.getBytes(ISO_8859_1), UTF_8);
    return bytesOf(text).equals(header) ? text : header;
  }

  /// Decodes a part of a query, in which `+` is a space.
  public static String decodeQuery(String text) {
    return decode(text.replace('+', ' '));
  }

  /// Decodes a path, in which `+` is itself.
  ///
  /// @throws S3Exception InvalidURI
  public static String decode(String text) {
    if (text.indexOf('%') < 0) {
      return text;
    }
    byte[] in = text.getBytes(UTF_8);
    ByteBuffer out = ByteBuffer.allocate(in.length);
    for (int i = 0; i < in.length; i++) {
      if (in[i] != '%') {
        out.put(in[i]);
      } else if (i + 2 < in.length
          && HexFormat.isHexDigit(in[i + 1])
          && HexFormat.isHexDigit(in[i + 2])) {
        out.put(
            (byte) (HexFormat.fromHexDigit(in[i + 1]) << 4 | HexFormat.fromHexDigit(in[i + 2])));
        i += 2;
      } else {
        throw S3Error.INVALID_URI.exception();
      }
    }
    try {
      return UTF_8.newDecoder().decode(out.flip()).toString();
    } catch (CharacterCodingException _) {
      throw S3Error.INVALID_URI.exception();
    }
  }
}
