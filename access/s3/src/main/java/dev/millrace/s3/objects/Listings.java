package dev.millrace.s3.objects;

import dev.millrace.base.Limits;
import dev.millrace.model.ListPage;
import dev.millrace.model.ListRequest;
import dev.millrace.model.Listed;
import dev.millrace.s3.call.S3Call;
import dev.millrace.s3.protocol.UriCoding;
import dev.millrace.s3.protocol.XmlWriter;
import java.util.Optional;

/// Lists the objects of a bucket.
public final class Listings {
  private Listings() {}

  public static void objectsV2(S3Call call) {
    String prefix = call.parameter("prefix").orElse("");
    Optional<ListRequest.Cursor> after =
        call.parameter("continuation-token")
            .map(UriCoding::decode)
            .or(() -> call.parameter("start-after"))
            .map(key -> new ListRequest.Cursor(key, Optional.empty()));
    ListPage page =
        call.files()
            .list(
                new ListRequest(
                    call.bucket(),
                    prefix,
                    call.parameter("delimiter").orElse(""),
                    false,
                    after,
                    Limits.PAGE_ENTRIES));
    var xml =
        new XmlWriter("ListBucketResult").add("Name", call.bucket().value()).add("Prefix", prefix);
    xml.add("KeyCount", page.entries().size() + page.commonPrefixes().size());
    xml.add("IsTruncated", page.next().isPresent());
    xml.add("NextContinuationToken", page.next().map(next -> UriCoding.encode(next.key())));
    for (Listed entry : page.entries()) {
      xml.open("Contents")
          .add("Key", entry.key().value())
          .add("LastModified", XmlWriter.time(entry.createdMillis()))
          .add("ETag", '"' + entry.etag() + '"')
          .add("Size", entry.sizeBytes())
          .close();
    }
    page.commonPrefixes()
        .forEach(common -> xml.open("CommonPrefixes").add("Prefix", common).close());
    call.answer(xml);
  }
}
