package dev.millrace.s3.objects;

import dev.millrace.client.LifecycleRule;
import dev.millrace.client.serve.HttpDate;
import dev.millrace.model.ObjectInfo;
import dev.millrace.s3.call.S3Call;
import dev.millrace.s3.protocol.S3Error;
import dev.millrace.s3.protocol.UriCoding;
import dev.millrace.s3.protocol.XmlElement;
import dev.millrace.s3.protocol.XmlWriter;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/// The lifecycle rules of buckets, as XML.
public final class Lifecycles {
  private static final int MOST_RULES = 1000;
  private static final int ID_CHARS = 255;
  private static final int MOST_TAGS = 10;

  private Lifecycles() {}

  /// Says when a current version will expire.
  static void announce(S3Call call, ObjectInfo version) {
    call.millrace().bucketRules().recentLifecycle(version.bucket()).stream()
        .filter(rule ->
            rule.covers(version.key().value(), version.sizeBytes())
                && rule.filter().hasTags(version.details().tags()))
        .flatMap(rule ->
            rule
                .expiresMillis(version.createdMillis(), LifecycleRule.DAY_MILLIS)
                .map(at -> Map.entry(at, rule.id()))
                .stream())
        .min(Map.Entry.comparingByKey())
        .ifPresent(first ->
            call.answerHeader(
                "x-amz-expiration",
                "expiry-date=\""
                    + HttpDate.format(first.getKey())
                    + "\", rule-id=\""
                    + UriCoding.encode(first.getValue())
                    + '"'));
  }

  public static void get(S3Call call) {
    List<LifecycleRule> rules = call.millrace().bucketRules().lifecycle(call.bucket());
    if (rules.isEmpty()) {
      throw S3Error.NO_SUCH_LIFECYCLE.exception();
    }
    var xml = new XmlWriter("LifecycleConfiguration");
    for (LifecycleRule rule : rules) {
      write(xml.open("Rule").add("ID", rule.id()), rule.filter());
      xml.add("Status", rule.enabled() ? "Enabled" : "Disabled");
      rule.expiration()
          .ifPresent(it ->
              xml.open("Expiration")
                  .add("Days", it.days())
                  .add("Date", it.dateMillis().map(XmlWriter::time))
                  .add("ExpiredObjectDeleteMarker", it.markers())
                  .close());
      rule.noncurrent()
          .ifPresent(it ->
              xml.open("NoncurrentVersionExpiration")
                  .add("NoncurrentDays", it.days())
                  .add("NewerNoncurrentVersions", it.keep())
                  .close());
      rule.uploadDays()
          .ifPresent(days ->
              xml.open("AbortIncompleteMultipartUpload").add("DaysAfterInitiation", days).close());
      xml.close();
    }
    call.answer(xml);
  }

  private static void write(XmlWriter xml, LifecycleRule.Filter filter) {
    if (filter.plain()) {
      xml.add("Prefix", filter.prefix());
      return;
    }
    boolean several =
        Stream.of(filter.prefix(), filter.largerThan(), filter.smallerThan())
                    .filter(Optional::isPresent)
                    .count()
                + filter.tags().size()
            > 1;
    xml.open("Filter");
    if (several) {
      xml.open("And");
    }
    Tags.write(xml.add("Prefix", filter.prefix()), filter.tags());
    xml.add("ObjectSizeGreaterThan", filter.largerThan())
        .add("ObjectSizeLessThan", filter.smallerThan())
        .close();
    if (several) {
      xml.close();
    }
  }

  public static void put(S3Call call) {
    List<XmlElement> elements =
        call.xml("LifecycleConfiguration").only("Rule", "ExpiryUpdatedAt").all("Rule");
    if (elements.isEmpty() || elements.size() > MOST_RULES) {
      throw S3Error.MALFORMED_XML.exception("A configuration needs 1 to " + MOST_RULES + " rules");
    }
    List<LifecycleRule> rules =
        IntStream.range(0, elements.size())
            .mapToObj(i -> rule(elements.get(i), "unnamed-" + (i + 1)))
            .toList();
    if (rules.stream()
            .map(LifecycleRule::id)
            .filter(id -> id.length() <= ID_CHARS)
            .distinct()
            .count()
        < rules.size()) {
      throw S3Error.INVALID_ARGUMENT.exception(
          "Each rule needs an ID of its own, of at most " + ID_CHARS + " characters");
    }
    call.millrace().bucketRules().setLifecycle(call.bucket(), rules);
    call.answer(200);
  }

  public static void delete(S3Call call) {
    call.millrace().bucketRules().setLifecycle(call.bucket(), List.of());
    call.answer(204);
  }

  /// Reads a rule.
  ///
  /// @param unnamed its id, if it has none
  public static LifecycleRule rule(XmlElement xml, String unnamed) {
    if (xml.children().stream().anyMatch(child -> child.name().endsWith("Transition"))) {
      throw S3Error.NOT_IMPLEMENTED.exception(
          "Transitions are not implemented: there is one storage class");
    }
    String status =
        xml.withoutFeatures("DelMarkerExpiration", "AllVersionsExpiration")
            .only(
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
            xml.text("ID").filter(id -> !id.isEmpty()).orElse(unnamed),
            status.equals("Enabled"),
            filter(xml),
            xml.optional("Expiration")
                .map(it -> it.withoutFeatures("ExpiredObjectAllVersions"))
                .map(Lifecycles::expiration),
            xml.optional("NoncurrentVersionExpiration")
                .map(it ->
                    new LifecycleRule.Noncurrent(
                        positive(
                            it.only("NoncurrentDays", "NewerNoncurrentVersions")
                                .required("NoncurrentDays")),
                        it.optional("NewerNoncurrentVersions").map(Lifecycles::positive))),
            xml.optional("AbortIncompleteMultipartUpload")
                .map(it -> positive(it.required("DaysAfterInitiation"))));
    if (rule.expiration().isEmpty() && rule.noncurrent().isEmpty() && rule.uploadDays().isEmpty()) {
      throw S3Error.INVALID_REQUEST.exception("A rule needs at least one action");
    }
    if (!rule.filter().byPrefixAlone()
        && (rule.uploadDays().isPresent()
            || rule.expiration().flatMap(LifecycleRule.Expiration::markers).orElse(false))) {
      throw S3Error.INVALID_REQUEST.exception(
          "A rule for uploads or delete markers can filter only by prefix");
    }
    return rule;
  }

  private static LifecycleRule.Expiration expiration(XmlElement xml) {
    var expiration =
        new LifecycleRule.Expiration(
            xml.only("Days", "Date", "ExpiredObjectDeleteMarker")
                .optional("Days")
                .map(Lifecycles::positive),
            xml.text("Date").map(date -> Parameters.millis(date, S3Error.INVALID_ARGUMENT)),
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

  /// All conditions must hold, inside `And` or beside it.
  private static LifecycleRule.Filter filter(XmlElement rule) {
    Optional<XmlElement> filter = rule.optional("Filter");
    if (filter.isEmpty()) {
      return new LifecycleRule.Filter(
          rule.text("Prefix"), List.of(), Optional.empty(), Optional.empty(), true);
    }
    var all =
        new XmlElement(
                "Filter",
                "",
                Stream.concat(
                        rule.all("Prefix").stream(),
                        filter.get().children().stream()
                            .flatMap(it ->
                                it.name().equals("And") ? it.children().stream() : Stream.of(it)))
                    .toList())
            .only("Prefix", "Tag", "ObjectSizeGreaterThan", "ObjectSizeLessThan");
    List<String> prefixes = all.all("Prefix").stream().map(XmlElement::text).toList();
    Optional<String> longest = prefixes.stream().max(Comparator.comparingInt(String::length));
    if (!prefixes.stream().allMatch(prefix -> longest.orElseThrow().startsWith(prefix))) {
      throw S3Error.MALFORMED_XML.exception("A rule can have only one prefix");
    }
    var _ = Tags.check(Tags.read(all), MOST_TAGS);
    return new LifecycleRule.Filter(
        longest,
        Tags.read(all),
        all.optional("ObjectSizeGreaterThan").map(XmlElement::number),
        all.optional("ObjectSizeLessThan").map(XmlElement::number),
        false);
  }
}
