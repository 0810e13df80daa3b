package dev.millrace.client.api;

/// Paths and header names that both ends spell.
public final class ApiNames {
  public static final String ROOT = "/api/v1";
  public static final String CLUSTER = ROOT + "/cluster";

  /// Metadata of a version as a JSON object of texts, in base 64.
  public static final String METADATA = "x-millrace-metadata";

  /// One name of metadata follows, for clients without JSON at hand.
  public static final String METADATA_PREFIX = "x-millrace-meta-";

  /// What a version is as a file: a JSON object of [FileJson], in base 64.
  public static final String FILE_ATTRIBUTES = "x-millrace-file-attributes";

  /// In an upload, the content headers and tags that S3 shows: `{"headers", "tags"}` in base 64.
  public static final String S3_ATTRIBUTES = "x-millrace-s3-attributes";

  /// The length that a body sent in chunks is to have; another is INCOMPLETE_BODY.
  public static final String EXPECTED_BYTES = "x-millrace-expected-bytes";

  /// In an upload the [SharedFile] that the node reads it from; in a download [#NAMED_LATER]. Only
  /// over the node's own socket. The answer is lines of [TransferLine].
  public static final String SHARED_FILE = "x-millrace-file";

  /// That the caller will name a [SharedFile] to write a download to, or none: in the request's
  /// body, once the node has told of the version in an interim answer (103).
  public static final String NAMED_LATER = "later";

  /// What an answer of [TransferLine]s is.
  public static final String LINES = "application/x-ndjson";

  /// The version that an answer shows. In an upload, the id that the caller has chosen for it.
  public static final String VERSION = "x-millrace-version";

  /// A long poll takes at most this long; a client that wants more asks again.
  public static final long POLL_MILLIS = 20_000;

  /// `true` in an upload that must fail rather than be stored with fewer copies.
  public static final String REQUIRE_FULL = "x-millrace-require-full";

  /// In a download: the caller prefers a read plan when the part has at least this many bytes. Such
  /// an answer is [#JSON], which the bytes of an object never are.
  public static final String PLAN_FROM_BYTES = "x-millrace-plan-from-bytes";

  /// In a download of an exact version, with any value: it is a part, as of
  /// [dev.millrace.client.Files#openPart].
  public static final String PART = "x-millrace-part";

  public static final String JSON = "application/json";

  /// The path at which a gateway proves its authority. See [BearerToken#proofOf].
  public static final String AUTHORITY_PROOF = "/.well-known/millrace-authority";

  private ApiNames() {}
}
