package dev.millrace.wire.catalog;

import static dev.millrace.wire.catalog.ValueCodec.optional;

import dev.millrace.model.BucketSettings;
import dev.millrace.model.Checksum;
import dev.millrace.model.Encryption;
import dev.millrace.model.ObjectDetails;
import dev.millrace.model.ObjectLock;
import dev.millrace.wire.proto.BucketSettingsRow;
import dev.millrace.wire.proto.DetailsRow;
import dev.millrace.wire.proto.EncryptionRow;
import dev.millrace.wire.proto.RetentionRow;
import java.util.Optional;
import java.util.TreeMap;

/// Converts the S3 details of versions (headers, tags, checksums, encryption and locks) and the
/// settings of buckets to and from Protocol Buffers messages. The message types are named `…Row`.
final class DetailsCodec {
  private DetailsCodec() {}

  /// Returns the message for a version's details, or empty if the version has none.
  static Optional<DetailsRow> write(ObjectDetails details) {
    if (details.equals(ObjectDetails.NONE)) {
      return Optional.empty();
    }
    DetailsRow.Builder row =
        DetailsRow.newBuilder()
            .putAllHeaders(new TreeMap<>(details.headers()))
            .putAllTags(new TreeMap<>(details.tags()))
            .setEncryption(write(details.encryption()))
            .setLegalHold(details.lock().legalHold())
            .setAcl(details.acl());
    details
        .checksum()
        .ifPresent(it -> row.setChecksumAlgorithm(it.algorithm()).setChecksum(it.value()));
    details.lock().retention().map(DetailsCodec::write).ifPresent(row::setRetention);
    for (ObjectDetails.Part part : details.parts()) {
      row.addParts(
          DetailsRow.Part.newBuilder()
              .setNumber(part.number())
              .setSizeBytes(part.sizeBytes())
              .setChecksum(part.checksum()));
    }
    return Optional.of(row.build());
  }

  static ObjectDetails read(DetailsRow row) {
    return new ObjectDetails(
        row.getHeadersMap(),
        row.getTagsMap(),
        row.getChecksumAlgorithm().isEmpty()
            ? Optional.empty()
            : Optional.of(new Checksum(row.getChecksumAlgorithm(), row.getChecksum())),
        row.getPartsList().stream()
            .map(it -> new ObjectDetails.Part(it.getNumber(), it.getSizeBytes(), it.getChecksum()))
            .toList(),
        read(row.getEncryption()),
        new ObjectLock(
            optional(row.hasRetention(), row.getRetention(), DetailsCodec::read),
            row.getLegalHold()),
        row.getAcl());
  }

  static RetentionRow write(ObjectLock.Retention retention) {
    return RetentionRow.newBuilder()
        .setCompliance(retention.mode() == ObjectLock.Mode.COMPLIANCE)
        .setUntilMillis(retention.untilMillis())
        .build();
  }

  static ObjectLock.Retention read(RetentionRow row) {
    return new ObjectLock.Retention(mode(row.getCompliance()), row.getUntilMillis());
  }

  static BucketSettingsRow write(BucketSettings settings) {
    // `suspended` and `off` form a `oneof`. Setting neither means that versioning is enabled.
    BucketSettingsRow.Builder row =
        switch (settings.versioning()) {
          case ENABLED -> BucketSettingsRow.newBuilder();
          case SUSPENDED -> BucketSettingsRow.newBuilder().setSuspended(true);
          case OFF -> BucketSettingsRow.newBuilder().setOff(true);
        };
    // The default retention is `count` years if `years` is true, and otherwise `count` days.
    settings
        .defaultRetention()
        .ifPresent(it ->
            row.setDefaultRetention(
                BucketSettingsRow.DefaultRetention.newBuilder()
                    .setCompliance(it.mode() == ObjectLock.Mode.COMPLIANCE)
                    .setCount(it.count())
                    .setYears(it.years())));
    return row.setObjectLock(settings.objectLock())
        .setEncryption(write(settings.encryption()))
        .build();
  }

  static BucketSettings read(BucketSettingsRow row) {
    BucketSettingsRow.DefaultRetention retention = row.getDefaultRetention();
    return new BucketSettings(
        switch (row.getVersioningCase()) {
          case VERSIONING_NOT_SET -> BucketSettings.Versioning.ENABLED;
          case SUSPENDED -> BucketSettings.Versioning.SUSPENDED;
          case OFF -> BucketSettings.Versioning.OFF;
        },
        row.getObjectLock(),
        row.hasDefaultRetention()
            ? Optional.of(
                new BucketSettings.DefaultRetention(
                    mode(retention.getCompliance()), retention.getCount(), retention.getYears()))
            : Optional.empty(),
        read(row.getEncryption()));
  }

  /// In S3's terms, `MANAGED` is SSE-S3, `NAMED` is SSE-KMS, and `CUSTOMER` is SSE-C.
  private static EncryptionRow write(Encryption encryption) {
    return switch (encryption.kind()) {
      case NONE -> EncryptionRow.getDefaultInstance();
      case MANAGED -> EncryptionRow.newBuilder().setManaged(true).build();
      case NAMED -> EncryptionRow.newBuilder().setNamed(encryption.key()).build();
      case CUSTOMER -> EncryptionRow.newBuilder().setCustomer(encryption.key()).build();
    };
  }

  private static Encryption read(EncryptionRow row) {
    return switch (row.getKindCase()) {
      case KIND_NOT_SET -> Encryption.NONE;
      case MANAGED -> Encryption.MANAGED;
      case NAMED -> new Encryption(Encryption.Kind.NAMED, row.getNamed());
      case CUSTOMER -> new Encryption(Encryption.Kind.CUSTOMER, row.getCustomer());
    };
  }

  private static ObjectLock.Mode mode(boolean compliance) {
    return compliance ? ObjectLock.Mode.COMPLIANCE : ObjectLock.Mode.GOVERNANCE;
  }
}
