package dev.millrace.story;

import java.io.IOException;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;
import software.amazon.awssdk.core.async.AsyncRequestBody;
import software.amazon.awssdk.core.async.AsyncResponseTransformer;
import software.amazon.awssdk.core.sync.RequestBody;
import software.amazon.awssdk.services.s3.S3AsyncClient;
import software.amazon.awssdk.services.s3.S3Client;
import software.amazon.awssdk.services.s3.model.ChecksumMode;
import software.amazon.awssdk.services.s3.model.ObjectIdentifier;
import software.amazon.awssdk.services.s3.model.S3Object;

/// The AWS SDK for Java with its default settings: signed chunks with a checksum after them, and
/// the multipart client.
final class SdkStory {
  private static final String BUCKET = "java";
  private static final long PART_BYTES = 5 << 20;

  private SdkStory() {}

  static void main() throws IOException {
    Path tree = Path.of(System.getenv("TREE"));
    try (S3Client one = client(1);
        S3Client two = client(2);
        Stream<Path> walk = Files.walk(tree)) {
      one.createBucket(it -> it.bucket(BUCKET));
      for (Path file : walk.filter(Files::isRegularFile).toList()) {
        String key = tree.relativize(file).toString();
        one.putObject(it -> it.bucket(BUCKET).key(key), RequestBody.fromFile(file));
      }
      List<String> keys =
          two.listObjectsV2Paginator(it -> it.bucket(BUCKET).maxKeys(4)).contents().stream()
              .map(S3Object::key)
              .toList();
      for (String key : keys) {
        Path file = Path.of("back", key);
        Files.createDirectories(file.getParent());
        two.getObject(it -> it.bucket(BUCKET).key(key).checksumMode(ChecksumMode.ENABLED), file);
      }
      inParts(tree.resolve("large"));
      List<ObjectIdentifier> all =
          Stream.concat(keys.stream(), Stream.of("parts", "copy"))
              .map(key -> ObjectIdentifier.builder().key(key).build())
              .toList();
      two.deleteObjects(it -> it.bucket(BUCKET).delete(delete -> delete.objects(all)));
      one.deleteBucket(it -> it.bucket(BUCKET));
    }
  }

  private static void inParts(Path file) throws IOException {
    try (S3AsyncClient client =
        S3AsyncClient.builder()
            .endpointOverride(endpoint(3))
            .forcePathStyle(true)
            .multipartEnabled(true)
            .multipartConfiguration(it -> it.minimumPartSizeInBytes(PART_BYTES))
            .build()) {
      client
          .putObject(it -> it.bucket(BUCKET).key("parts"), AsyncRequestBody.fromFile(file))
          .join();
      client
          .copyObject(it ->
              it.sourceBucket(BUCKET)
                  .sourceKey("parts")
                  .destinationBucket(BUCKET)
                  .destinationKey("copy"))
          .join();
      Path copy = Path.of("copy");
      client
          .getObject(it -> it.bucket(BUCKET).key("copy"), AsyncResponseTransformer.toFile(copy))
          .join();
      if (Files.mismatch(file, copy) >= 0) {
        throw new AssertionError("the copy has other bytes");
      }
    }
  }

  private static S3Client client(int gateway) {
    return S3Client.builder().endpointOverride(endpoint(gateway)).forcePathStyle(true).build();
  }

  private static URI endpoint(int gateway) {
    return URI.create(System.getenv("ENDPOINT_" + gateway));
  }
}
