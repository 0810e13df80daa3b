package dev.millrace.s3.objects;

import dev.millrace.model.Bucket;
import dev.millrace.model.ListRequest;
import dev.millrace.s3.call.S3Call;
import dev.millrace.s3.protocol.XmlWriter;
import java.util.List;
import java.util.Optional;

/// Makes, lists and removes buckets.
public final class Buckets {
  private Buckets() {}

  public static void list(S3Call call) {
    List<Bucket> buckets = call.access().buckets(call.caller());
    var xml = new XmlWriter("ListAllMyBucketsResult");
    xml.open("Owner")
        .add("ID", call.caller().name())
        .add("DisplayName", call.caller().name())
        .close();
    xml.open("Buckets");
    for (Bucket bucket : buckets) {
      xml.open("Bucket")
          .add("Name", bucket.name().value())
          .add("CreationDate", XmlWriter.time(bucket.createdMillis()))
          .close();
    }
    call.answer(xml);
  }

  public static void create(S3Call call) {
    call.access().own(call.caller(), call.files().createBucket(call.bucket(), Optional.empty()));
    call.answerHeader("Location", "/" + call.bucket());
    call.answer(200);
  }

  public static void head(S3Call call) {
    var _ = call.files().list(ListRequest.all(call.bucket(), "").limitedTo(1));
    call.answer(200);
  }

  public static void delete(S3Call call) {
    call.files().deleteBucket(call.bucket());
    call.access().changed();
    call.answer(204);
  }
}
