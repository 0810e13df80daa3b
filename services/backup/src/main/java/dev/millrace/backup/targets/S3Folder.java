package dev.millrace.backup.targets;

import dev.millrace.base.ErrorCode;
import dev.millrace.base.MillraceException;
import dev.millrace.s3client.BufferedResponse;
import dev.millrace.s3client.ErrorResponse;
import dev.millrace.s3client.ListedVersion;
import dev.millrace.s3client.ObjectListing;
import dev.millrace.s3client.Request;
import dev.millrace.s3client.S3Client;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.function.Supplier;

/// Sends requests for a backup target's objects to its S3 server, and converts failures into errors
/// that name the target. Thread-safe.
///
/// @param prefix the target's key prefix within the bucket: empty, or ending with a slash
record S3Folder(BackupTarget target, S3Client client, String bucket, String prefix) {

  /// Orders a key's versions and delete markers, which some servers list separately. Versions from
  /// the same second keep their listed order.
  private static final Comparator<ListedVersion> NEWEST_FIRST =
      Comparator.comparing(ListedVersion::latest)
          .thenComparingLong(ListedVersion::modifiedMillis)
          .reversed();

  String path(String file) {
    return bucket + "/" + prefix + file;
  }

  String file(ListedVersion listed) {
    if (!listed.key().startsWith(prefix)) {
      throw target.failure(
          ErrorCode.BAD_INPUT,
          "its listing has names outside its prefix: choose a prefix of letters and digits");
    }
    return listed.key().substring(prefix.length());
  }

  /// The files whose names begin with `start`.
  ObjectListing listing(String start) {
    return new ObjectListing(this::requireSuccess, bucket, prefix + start, false);
  }

  /// Returns the listing entry of a file's current version. It has no version id.
  Optional<ListedVersion> find(String file) {
    return listing(file).entries().filter(it -> file(it).equals(file)).findFirst();
  }

  /// Calls `action` with the versions and delete markers of each file whose name begins with
  /// `start`, newest first.
  void forEachHistory(String start, Consumer<List<ListedVersion>> action) {
    new ObjectListing(this::requireSuccess, bucket, prefix + start, true)
        .<List<ListedVersion>>forEachKey(
            _ -> new ArrayList<>(),
            List::add,
            all -> action.accept(all.stream().sorted(NEWEST_FIRST).toList()));
  }

  /// Lists the versions and delete markers of one file.
  List<ListedVersion> history(String file) {
    List<ListedVersion> found = new ArrayList<>();
    forEachHistory(
        file, all -> all.stream().filter(it -> file(it).equals(file)).forEach(found::add));
    return found;
  }

  BufferedResponse response(Request request) {
    return send(() -> client.response(request));
  }

  /// Sends a request, and throws if the server refuses it.
  BufferedResponse requireSuccess(Request request) {
    BufferedResponse response = response(request);
    if (response.errorResponse().isPresent()) {
      throw failure(response.errorResponse().get());
    }
    return response;
  }

  /// Runs a request. If a server that has responded before still fails after minutes of retries,
  /// the error becomes `IO_ERROR`, which a task doesn't retry.
  <T> T send(Supplier<T> request) {
    try {
      return request.get();
    } catch (MillraceException e) {
      throw e.code() != ErrorCode.UNAVAILABLE
          ? e
          : target.failure(
              client.hasResponded() ? ErrorCode.IO_ERROR : e.code(),
              String.valueOf(e.getMessage()));
    }
  }

  MillraceException failure(ErrorResponse errorResponse) {
    // NOLINT: match the text, because S3 servers have no common error code for a quota
    if (errorResponse.status() == 507
        || errorResponse.describe().toLowerCase(Locale.ROOT).contains("quota")) {
      return target.fullError();
    }
    if (errorResponse.code().equals("NoSuchBucket")) {
      return target.failure(
          ErrorCode.NO_SUCH_FILE,
          "no backup is there, because the server has no such bucket: check the address");
    }
    if (errorResponse.archived()) {
      return target.failure(
          ErrorCode.BAD_INPUT,
          errorResponse.failure().getMessage()
              + ". A backup needs a storage class that can be read immediately");
    }
    if (errorResponse.status() == 401 || errorResponse.status() == 403) {
      return target.failure(
          ErrorCode.ACCESS_DENIED,
          errorResponse.describe()
              + ": check the access key, its permissions on the bucket, and the clocks");
    }
    return target.failure(
        errorResponse.temporary() ? ErrorCode.IO_ERROR : ErrorCode.BAD_INPUT,
        String.valueOf(errorResponse.failure().getMessage()));
  }
}
