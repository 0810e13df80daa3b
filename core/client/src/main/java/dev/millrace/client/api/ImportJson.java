package dev.millrace.client.api;

import dev.millrace.base.MillraceException;
import dev.millrace.base.Text;
import dev.millrace.client.S3Attributes;
import dev.millrace.model.ImportOrder;
import dev.millrace.model.ObjectLock;
import dev.millrace.model.VersionId;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.stream.Stream;

/// Encodes the `imported` field of the header [ApiNames#S3_ATTRIBUTES], which holds the attributes
/// that a version keeps when it is imported from another S3 server.
///
/// These include the part sizes of a multipart upload. Consecutive parts of the same size are
/// run-length encoded as `COUNTxBYTES`, so that they fit in a header. For example, the sizes 8, 8,
/// 8 and 3 become `3x8` and `1x3`.
public final class ImportJson {
  private static final int MAX_RUNS = 300;

  private ImportJson() {}

  /// Whether these part sizes fit in a header.
  public static boolean fits(List<Long> partBytes) {
    return partBytes.size() <= S3Attributes.Imported.MOST_PARTS
        && runs(partBytes).size() <= MAX_RUNS;
  }

  static JsonObject of(S3Attributes.Imported imported) {
    ImportOrder order = imported.order();
    JsonObject json =
        new JsonObject()
            .with("source", order.source())
            .with("versionId", order.versionId())
            .with("modifiedMillis", order.modifiedMillis())
            .withOptional("current", order.current().map(VersionId::toString))
            .withOptional("etag", imported.etag())
            .withTexts("parts", runs(imported.partBytes()));
    return imported.lock().map(lock -> json.with("lock", of(lock))).orElse(json);
  }

  private static JsonObject of(ObjectLock lock) {
    JsonObject json = new JsonObject().with("legalHold", lock.legalHold());
    return lock.retention()
        .map(it ->
            json.with("compliance", it.mode() == ObjectLock.Mode.COMPLIANCE)
                .with("untilMillis", it.untilMillis()))
        .orElse(json);
  }

  private static List<String> runs(List<Long> sizes) {
    List<String> runs = new ArrayList<>();
    int first = 0;
    for (int end = 1; end <= sizes.size(); end++) {
      if (end == sizes.size() || !sizes.get(end).equals(sizes.get(first))) {
        runs.add((end - first) + "x" + sizes.get(first));
        first = end;
      }
    }
    return runs;
  }

  /// Reads the field. Fails with INVALID_ARGUMENT.
  public static S3Attributes.Imported read(JsonObject json) {
    // Expand at most one part more than the maximum, which is enough for `Imported` to reject it.
    return new S3Attributes.Imported(
        new ImportOrder(
            json.text("source"),
            json.text("versionId"),
            json.number("modifiedMillis"),
            json.optionalParsed("current", VersionId::parse)),
        json.optionalText("etag"),
        json.texts("parts").stream()
            .flatMap(ImportJson::sizes)
            .limit(S3Attributes.Imported.MOST_PARTS + 1L)
            .toList(),
        json.optionalObject("lock", ImportJson::lock));
  }

  private static Stream<Long> sizes(String run) {
    if (!run.matches("\\d{1,5}x\\d{1,13}")) {
      throw MillraceException.invalid(
          "parts '" + Text.printable(run) + "': not valid: use COUNTxBYTES");
    }
    String[] numbers = run.split("x", 2);
    return Collections.nCopies(Integer.parseInt(numbers[0]), Long.valueOf(numbers[1])).stream();
  }

  private static ObjectLock lock(JsonObject json) {
    return new ObjectLock(
        json.optionalNumber("untilMillis")
            .map(until ->
                new ObjectLock.Retention(
                    json.flag("compliance")
                        ? ObjectLock.Mode.COMPLIANCE
                        : ObjectLock.Mode.GOVERNANCE,
                    until)),
        json.flag("legalHold"));
  }
}
