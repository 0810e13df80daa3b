package dev.millrace.s3.objects;

import dev.millrace.base.ErrorCode;
import dev.millrace.base.MillraceException;
import dev.millrace.client.Files;
import dev.millrace.model.catalog.Precondition;
import dev.millrace.s3.auth.Payload;
import dev.millrace.s3.call.S3Call;
import java.util.Map;

/// Stores and deletes objects.
public final class ObjectWrites {
  private ObjectWrites() {}

  public static void put(S3Call call) {
    Payload body = call.body();
    var request =
        new Files.PutRequest(
            call.bucket(),
            call.key(),
            Map.of(),
            new Precondition.None(),
            body.length().stream().boxed().findFirst(),
            body.takeMd5(),
            _ -> {});
    call.answerHeader("ETag", '"' + call.files().put(request, body).etag() + '"');
    call.answer(200);
  }

  public static void delete(S3Call call) {
    try {
      var _ = call.files().delete(call.bucket(), call.key());
    } catch (MillraceException e) {
      if (e.code() != ErrorCode.NO_SUCH_KEY) {
        throw e;
      }
    }
    call.answer(204);
  }
}
