package dev.millrace.s3;

import static dev.millrace.s3.S3Operation.operation;

import dev.millrace.client.s3.S3Action;
import dev.millrace.s3.objects.Buckets;
import dev.millrace.s3.objects.Listings;
import dev.millrace.s3.objects.ObjectReads;
import dev.millrace.s3.objects.ObjectWrites;
import java.util.List;
import java.util.stream.Stream;

/// The table of all S3 operations. Whatever is not in it answers NotImplemented.
final class S3Operations {
  static final List<S3Operation> ALL =
      Stream.of(buckets(), objects()).flatMap(List::stream).toList();

  private S3Operations() {}

  private static List<S3Operation> buckets() {
    return List.of(
        operation("ListBuckets", "GET /", null, Buckets::list),
        operation("CreateBucket", "PUT /bucket", S3Action.CREATE_BUCKET, Buckets::create),
        operation("HeadBucket", "HEAD /bucket", S3Action.LIST_BUCKET, Buckets::head),
        operation("DeleteBucket", "DELETE /bucket", S3Action.DELETE_BUCKET, Buckets::delete),
        operation(
            "ListObjectsV2", "GET /bucket?list-type", S3Action.LIST_BUCKET, Listings::objectsV2));
  }

  private static List<S3Operation> objects() {
    return List.of(
        operation("PutObject", "PUT /bucket/key", S3Action.PUT_OBJECT, ObjectWrites::put),
        operation(
            "GetObject",
            "GET /bucket/key",
            S3Action.GET_OBJECT,
            ObjectReads::get,
            "x-amz-checksum-mode"),
        operation(
            "HeadObject",
            "HEAD /bucket/key",
            S3Action.GET_OBJECT,
            ObjectReads::get,
            "x-amz-checksum-mode"),
        operation(
            "DeleteObject", "DELETE /bucket/key", S3Action.DELETE_OBJECT, ObjectWrites::delete));
  }
}
