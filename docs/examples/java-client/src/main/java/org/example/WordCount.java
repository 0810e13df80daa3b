package org.example;

import dev.millrace.base.ErrorCode;
import dev.millrace.base.MillraceException;
import dev.millrace.client.Files.PutRequest;
import dev.millrace.client.Jobs.JobRequest;
import dev.millrace.client.Millrace;
import dev.millrace.client.api.BearerToken;
import dev.millrace.client.remote.RemoteMillrace;
import dev.millrace.model.BucketName;
import dev.millrace.model.JobId;
import dev.millrace.model.ObjectInfo;
import dev.millrace.model.ObjectKey;
import dev.millrace.model.Program;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;

/// Uploads a file, counts its words on the server, and prints the result.
final class WordCount {
  private WordCount() {}

  static void main(String[] args) throws IOException {
    if (args.length != 3) {
      throw new IllegalArgumentException("usage: WordCount URL TOKEN-FILE FILE");
    }
    URI address = URI.create(args[0]);
    BearerToken token = BearerToken.read(Path.of(args[1]));
    Path file = Path.of(args[2]);

    try (Millrace millrace = new RemoteMillrace(address, token);
        InputStream content = Files.newInputStream(file)) {
      var bucket = new BucketName("examples");
      try {
        millrace.files().createBucket(bucket, Optional.empty());
      } catch (MillraceException e) {
        if (e.code() != ErrorCode.BUCKET_EXISTS) {
          throw e;
        }
      }

      var key = new ObjectKey(file.getFileName().toString());
      ObjectInfo stored = millrace.files().put(PutRequest.of(bucket, key), content);

      var request =
          new JobRequest(
              new Program.Instruction("count", List.of("-w")),
              List.of(stored.ref()),
              List.of(key.value()), // the input's name in the result
              Optional.of(bucket),
              Optional.of(new ObjectKey(key.value() + ".count")));
      JobId job = millrace.jobs().submit(request).job().id();
      var result = new ByteArrayOutputStream();
      millrace.jobs().output(job, result); // waits for the job
      IO.print(result);
    }
  }
}
