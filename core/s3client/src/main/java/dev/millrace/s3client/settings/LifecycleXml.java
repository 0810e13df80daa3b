package dev.millrace.s3client.settings;

import dev.millrace.client.LifecycleRule;
import dev.millrace.s3client.protocol.IsoTime;
import dev.millrace.s3client.protocol.S3Error;
import dev.millrace.s3client.protocol.XmlElement;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/// Parses and validates the XML of S3 lifecycle rules, which expire objects, old versions and
/// unfinished uploads.
public final class LifecycleXml {
  private static final int MAX_TAGS = 10;

  private LifecycleXml() {}

  /// Parses a rule.
  ///
  /// @param defaultId the id to use if the rule has none
  public static LifecycleRule rule(XmlElement xml, String defaultId) {
    if (xml.children().stream().anyMatch(child -> child.name().endsWith("Transition"))) {
      throw S3Error.NOT_IMPLEMENTED.exception(
          "Transitions are not implemented: there is one storage class");
    }
    // First reject the elements that Millrace doesn't support, and any that S3 doesn't define.
    String status =
        xml.rejectUnsupported("DelMarkerExpiration", "AllVersionsExpiration")
            .allowOnly(
                "ID",
                "Status",
                "Prefix",
                "Filter",
                "Expiration",
                "NoncurrentVersionExpiration",
                "AbortIncompleteMultipartUpload")
            .required("Status")
            .text();
    if (!status.equals("Enabled") && !status.equals("Disabled")) {
      throw S3Error.MALFORMED_XML.exception("Status must be Enabled or Disabled");
    }
    var rule =
        new LifecycleRule(
            xml.text("ID").filter(id -> !id.isEmpty()).orElse(defaultId),
            status.equals("Enabled"),
            filter(xml),
            xml.optional("Expiration")
                .map(it -> it.rejectUnsupported("ExpiredObjectAllVersions"))
                .map(LifecycleXml::expiration),
            xml.optional("NoncurrentVersionExpiration").map(LifecycleXml::noncurrent),
            xml.optional("AbortIncompleteMultipartUpload")
                .map(it -> positive(it.required("DaysAfterInitiation"))));
    if (rule.expiration().isEmpty() && rule.noncurrent().isEmpty() && rule.uploadDays().isEmpty()) {
      throw S3Error.INVALID_REQUEST.exception("A rule needs at least one action");
    }
    // Unfinished uploads and delete markers can't be selected by tags or size. `markers` is the
    // value of `ExpiredObjectDeleteMarker`.
    if (!rule.filter().byPrefixAlone()
        && (rule.uploadDays().isPresent()
            || rule.expiration().flatMap(LifecycleRule.Expiration::markers).orElse(false))) {
      throw S3Error.INVALID_REQUEST.exception(
          "A rule for uploads or delete markers can filter only by prefix");
    }
    return rule;
  }

  /// Parses the expiration of noncurrent (replaced) versions. Like MinIO, it accepts a number of
  /// versions to keep without a number of days, in which case the days are 0.
  private static LifecycleRule.Noncurrent noncurrent(XmlElement xml) {
    Optional<Long> versionsToKeep =
        xml.allowOnly("NoncurrentDays", "NewerNoncurrentVersions")
            .optional("NewerNoncurrentVersions")
            .map(LifecycleXml::positive);
    boolean byCountOnly =
        versionsToKeep.isPresent() && xml.text("NoncurrentDays").orElse("0").equals("0");
    return new LifecycleRule.Noncurrent(
        byCountOnly ? 0 : positive(xml.required("NoncurrentDays")), versionsToKeep);
  }

  private static LifecycleRule.Expiration expiration(XmlElement xml) {
    var expiration =
        new LifecycleRule.Expiration(
            xml.allowOnly("Days", "Date", "ExpiredObjectDeleteMarker")
                .optional("Days")
                .map(LifecycleXml::positive),
            xml.text("Date").map(date -> IsoTime.millis(date, S3Error.INVALID_ARGUMENT)),
            xml.optional("ExpiredObjectDeleteMarker").map(XmlElement::flag));
    if (xml.children().isEmpty()
        || (expiration.days().isPresent() && expiration.dateMillis().isPresent())) {
      throw S3Error.MALFORMED_XML.exception(
          "Expiration needs one of Days, Date and ExpiredObjectDeleteMarker");
    }
    if (expiration.dateMillis().orElse(0L) % LifecycleRule.DAY_MILLIS != 0) {
      throw S3Error.INVALID_ARGUMENT.exception("Date must be at midnight UTC");
    }
    return expiration;
  }

  private static long positive(XmlElement xml) {
    if (xml.number() < 1 || xml.number() > Integer.MAX_VALUE) {
      throw S3Error.INVALID_ARGUMENT.exception(xml.name() + " must be a positive number");
    }
    return xml.number();
  }

  /// Parses a rule's filter. All its conditions must hold, whether they are inside `And` or beside
  /// it.
  private static LifecycleRule.Filter filter(XmlElement rule) {
    Optional<XmlElement> filter = rule.optional("Filter");
    // S3's older form has a `Prefix` directly in the rule, and no `Filter`. `plain` records whether
    // that form was used.
    if (filter.isEmpty()) {
      return new LifecycleRule.Filter(
          rule.text("Prefix"),
          /* tags= */ List.of(),
          /* largerThan= */ Optional.empty(),
          /* smallerThan= */ Optional.empty(),
          /* plain= */ true);
    }
    // Collect all conditions in one flat element: the rule's own `Prefix`, the children of
    // `Filter`, and the children of any `And`.
    var conditions =
        new XmlElement(
                "Filter",
                /* text= */ "",
                Stream.concat(
                        rule.all("Prefix").stream(),
                        filter.get().children().stream()
                            .flatMap(it ->
                                it.name().equals("And") ? it.children().stream() : Stream.of(it)))
                    .toList())
            .allowOnly("Prefix", "Tag", "ObjectSizeGreaterThan", "ObjectSizeLessThan");
    // Several prefixes are accepted only if the longest implies the others, as `logs/2027/` implies
    // `logs/`.
    List<String> prefixes = conditions.all("Prefix").stream().map(XmlElement::text).toList();
    Optional<String> longest = prefixes.stream().max(Comparator.comparingInt(String::length));
    if (!prefixes.stream().allMatch(prefix -> longest.orElseThrow().startsWith(prefix))) {
      throw S3Error.MALFORMED_XML.exception("A rule can have only one prefix");
    }
    var _ = TagXml.check(TagXml.read(conditions), MAX_TAGS);
    return new LifecycleRule.Filter(
        longest,
        TagXml.read(conditions),
        conditions.optional("ObjectSizeGreaterThan").map(XmlElement::number),
        conditions.optional("ObjectSizeLessThan").map(XmlElement::number),
        /* plain= */ false);
  }
}
