package dev.millrace.s3.objects;

import dev.millrace.client.OpenObject;
import dev.millrace.client.serve.HttpDate;
import dev.millrace.client.serve.RangeHeader;
import dev.millrace.model.ByteRange;
import dev.millrace.model.ObjectInfo;
import dev.millrace.model.ObjectRef;
import dev.millrace.s3.call.S3Call;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;

/// Reads objects.
public final class ObjectReads {
  private ObjectReads() {}

  public static void get(S3Call call) {
    Optional<ByteRange> range = call.header("range").flatMap(RangeHeader::parse);
    try (OpenObject object =
        call.files()
            .open(ObjectRef.current(call.bucket(), call.key()), range.orElse(ByteRange.whole()))) {
      ObjectInfo info = object.info();
      ByteRange.Resolved part = object.part();
      Map<String, String> headers = new HashMap<>();
      headers.put("Content-Type", "binary/octet-stream");
      headers.put("ETag", '"' + info.etag() + '"');
      headers.put("Last-Modified", HttpDate.format(info.createdMillis()));
      if (range.isPresent()) {
        headers.put(
            "Content-Range",
            "bytes "
                + part.offset()
                + "-"
                + (part.offset() + part.length() - 1)
                + "/"
                + info.sizeBytes());
      }
      call.answer(range.isPresent() ? 206 : 200, headers, part.length(), object::writeTo);
    }
  }
}
