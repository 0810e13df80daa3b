package dev.millrace.s3client.settings;

import dev.millrace.model.BucketSettings;
import dev.millrace.model.ObjectLock;
import dev.millrace.s3client.protocol.IsoTime;
import dev.millrace.s3client.protocol.S3Error;
import dev.millrace.s3client.protocol.XmlElement;
import java.util.Optional;
import java.util.stream.Stream;

/// Parses the XML of S3 object lock settings: a bucket's default retention, and the retention of
/// one version.
public final class LockXml {
  private static final int MAX_YEARS = 100;
  private static final int MAX_DAYS = 36_500;

  private LockXml() {}

  public static BucketSettings.DefaultRetention defaultRetention(XmlElement xml) {
    ObjectLock.Mode mode =
        mode(xml.allowOnly("Mode", "Days", "Years").required("Mode").text(), S3Error.MALFORMED_XML);
    boolean years = xml.optional("Years").isPresent();
    if (years == xml.optional("Days").isPresent()) {
      throw S3Error.MALFORMED_XML.exception("DefaultRetention needs either Days or Years");
    }
    long count = xml.required(years ? "Years" : "Days").number();
    if (count < 1 || count > (years ? MAX_YEARS : MAX_DAYS)) {
      throw S3Error.INVALID_RETENTION_PERIOD.exception();
    }
    return new BucketSettings.DefaultRetention(mode, (int) count, years);
  }

  public static ObjectLock.Mode mode(String text, S3Error error) {
    return Stream.of(ObjectLock.Mode.values())
        .filter(mode -> mode.name().equals(text))
        .findFirst()
        .orElseThrow(() -> error.exception("The mode must be GOVERNANCE or COMPLIANCE"));
  }

  /// Reads the retention of a version; absent when it has none.
  public static Optional<ObjectLock.Retention> retention(XmlElement xml) {
    return xml.text("Mode")
        .filter(mode -> !mode.isEmpty())
        .map(mode ->
            new ObjectLock.Retention(
                mode(mode, S3Error.MALFORMED_XML),
                IsoTime.millis(xml.required("RetainUntilDate").text(), S3Error.MALFORMED_XML)));
  }
}
