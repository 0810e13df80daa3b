package dev.millrace.s3;

import dev.millrace.base.Check;
import dev.millrace.base.Text;
import dev.millrace.client.s3.S3Action;
import dev.millrace.s3.protocol.ChecksumAlgorithm;
import dev.millrace.s3.protocol.S3Error;
import dev.millrace.s3.protocol.S3Exception;
import dev.millrace.s3.protocol.S3Request;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/// Finds the operation of a request, and refuses a request that asks for more than it does.
/// Thread-safe.
final class S3Router {
  /// The parameters by which S3 selects an operation. One of them must never fall through to the
  /// operation without it: `PUT /bucket/key?restore` is no upload.
  private static final String SUBRESOURCES =
      """
      abac accelerate acl analytics annotation attributes cors delete encryption intelligent-tiering \
      inventory legal-hold lifecycle list-type location logging metadataConfiguration metadataTable \
      metadataInventoryTable metadataJournalTable metrics notification object-lock ownershipControls \
      policy policyStatus publicAccessBlock renameObject replication requestPayment restore retention \
      select session tagging torrent uploadId uploads versioning versions website\
      """;

  /// Signatures, bodies and the guard obey these for all operations. The last four ask for nothing.
  private static final Set<String> COMMON_HEADERS =
      Stream.concat(
              Stream.of(ChecksumAlgorithm.values()).map(ChecksumAlgorithm::header),
              Stream.of(
                  "x-amz-date",
                  "x-amz-security-token",
                  "x-amz-content-sha256",
                  "x-amz-decoded-content-length",
                  "x-amz-trailer",
                  "x-amz-sdk-checksum-algorithm",
                  "x-amz-expected-bucket-owner",
                  "x-amz-user-agent",
                  "x-amz-api-version",
                  "x-amz-request-payer",
                  "x-amz-te"))
          .collect(Collectors.toUnmodifiableSet());

  /// Any other parameter of a request that changes something may select an unknown operation.
  private static final Set<String> PARAMETERS_OF_CHANGES =
      Set.of(
          "versionId",
          "partNumber",
          "AWSAccessKeyId",
          "Expires",
          "Signature",
          "content-type",
          "content-md5");

  private record Route(
      String method, S3Operation.Target target, String subresource, boolean copy) {}

  private final Map<Route, S3Operation> operations = new HashMap<>();
  private final Set<String> subresources = new HashSet<>(List.of(SUBRESOURCES.split(" ", -1)));

  S3Router(List<S3Operation> table) {
    for (S3Operation it : table) {
      var route = new Route(it.method(), it.target(), it.subresource(), it.copy());
      Check.that(operations.put(route, it) == null, "two operations for %s", route);
      if (!it.subresource().isEmpty()) {
        subresources.add(it.subresource());
      }
    }
  }

  /// The operation of a request.
  ///
  /// @throws S3Exception NotImplemented
  S3Operation find(S3Request request) {
    boolean reads = request.method().equals("GET") || request.method().equals("HEAD");
    String subresource = "";
    for (String name : request.parameters().keySet()) {
      if (subresources.contains(name) && subresource.isEmpty()) {
        subresource = name;
      } else if (subresources.contains(name)
          || !(reads
              || PARAMETERS_OF_CHANGES.contains(name)
              || name.regionMatches(true, 0, "x-", 0, 2))) {
        throw notImplemented("The parameter '" + Text.printable(name) + "'");
      }
    }
    boolean copy = request.header("x-amz-copy-source").isPresent();
    S3Operation operation =
        operations.get(
            new Route(request.method(), S3Operation.Target.of(request), subresource, copy));
    if (operation == null) {
      throw notImplemented(
          Text.printable(request.method())
              + (subresource.isEmpty() ? "" : " ?" + subresource)
              + " on this resource");
    }
    if (!reads && subresource.isEmpty() && request.parameter("partNumber").isPresent()) {
      throw S3Error.INVALID_ARGUMENT.exception("partNumber needs an uploadId");
    }
    if (request.parameter("versionId").isPresent()
        && operation.action().equals(Optional.of(S3Action.PUT_OBJECT))) {
      throw S3Error.INVALID_ARGUMENT.exception(operation.name() + " takes no versionId");
    }
    checkHeaders(request, operation);
    return operation;
  }

  private static void checkHeaders(S3Request request, S3Operation operation) {

    for (String name : request.headers().keySet()) {
      if (name.startsWith("x-amz-") && !COMMON_HEADERS.contains(name) && !operation.obeys(name)) {
        throw notImplemented("The header " + Text.printable(name) + " of " + operation.name());
      }
    }
  }

  private static S3Exception notImplemented(String what) {
    return S3Error.NOT_IMPLEMENTED.exception(what + " is not implemented");
  }
}
