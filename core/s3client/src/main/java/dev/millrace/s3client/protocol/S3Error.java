package dev.millrace.s3client.protocol;

import dev.millrace.base.ErrorCode;

/// The error codes of S3, with their HTTP status and their usual message.
public enum S3Error {
  ACCESS_DENIED(403, "AccessDenied", "Access Denied"),
  ACCESS_FORBIDDEN(403, "AccessForbidden", "The bucket's CORS rules do not allow this request"),
  AUTHORIZATION_HEADER_MALFORMED(
      400, "AuthorizationHeaderMalformed", "The Authorization header is malformed"),
  AUTHORIZATION_QUERY_PARAMETERS_ERROR(
      400,
      "AuthorizationQueryParametersError",
      "The parameters of the presigned URL are malformed"),
  BAD_DIGEST(400, "BadDigest", "The body does not match the digest sent with it"),
  BAD_REQUEST(400, "BadRequest", "The request is not valid"),
  BUCKET_ALREADY_EXISTS(409, "BucketAlreadyExists", "A bucket with this name already exists"),
  BUCKET_ALREADY_OWNED_BY_YOU(409, "BucketAlreadyOwnedByYou", "You already own this bucket"),
  BUCKET_NOT_EMPTY(409, "BucketNotEmpty", "The bucket is not empty"),
  CONDITIONAL_REQUEST_CONFLICT(
      409, "ConditionalRequestConflict", "Another request changed the object"),
  ENTITY_TOO_LARGE(400, "EntityTooLarge", "The upload is larger than allowed"),
  ENTITY_TOO_SMALL(400, "EntityTooSmall", "The upload is smaller than allowed"),
  INCOMPLETE_BODY(400, "IncompleteBody", "The body does not match the declared content length"),
  INSUFFICIENT_STORAGE(507, "InsufficientStorage", "The disks are full"),
  INTERNAL_ERROR(500, "InternalError", "An internal server error occurred"),
  INVALID_ACCESS_KEY_ID(
      403,
      "InvalidAccessKeyId",
      "The access key is unknown or revoked, or its account is disabled"),
  INVALID_ARGUMENT(400, "InvalidArgument", "An argument is not valid"),
  INVALID_BUCKET_NAME(400, "InvalidBucketName", "The name of the bucket is not valid"),
  INVALID_BUCKET_STATE(409, "InvalidBucketState", "The state of the bucket does not allow this"),
  INVALID_DIGEST(400, "InvalidDigest", "Content-MD5 is not an MD5 digest in base64"),
  INVALID_PART(400, "InvalidPart", "A part is missing, or its ETag does not match"),
  INVALID_PART_ORDER(400, "InvalidPartOrder", "The parts are not in ascending order"),
  INVALID_POLICY_DOCUMENT(400, "InvalidPolicyDocument", "The policy of the form is not valid"),
  INVALID_RANGE(416, "InvalidRange", "The range is outside the object"),
  INVALID_REQUEST(400, "InvalidRequest", "The request is not valid"),
  INVALID_RETENTION_PERIOD(
      400, "InvalidRetentionPeriod", "The retention must last 1 day to 100 years"),
  INVALID_STORAGE_CLASS(400, "InvalidStorageClass", "The storage class is unknown"),
  INVALID_TAG(400, "InvalidTag", "A tag is not valid"),
  INVALID_ACTION(
      400,
      "InvalidAction",
      "STS has only AssumeRole, AssumeRoleWithWebIdentity and GetCallerIdentity"),
  INVALID_CLIENT_TOKEN_ID(403, "InvalidClientTokenId", "The access key is unknown"),
  INVALID_IDENTITY_TOKEN(400, "InvalidIdentityToken", "The web token is not valid"),
  MALFORMED_POLICY_DOCUMENT(400, "MalformedPolicyDocument", "The policy is not valid"),
  VALIDATION_ERROR(400, "ValidationError", "A parameter is not valid"),
  INVALID_TOKEN(
      400, "InvalidToken", "The session token is missing, or does not belong to this access key"),
  INVALID_URI(400, "InvalidURI", "Couldn't parse the specified URI."),
  KEY_TOO_LONG(400, "KeyTooLongError", "The key is longer than 1024 bytes"),
  MALFORMED_ACL(400, "MalformedACLError", "The access control list is not valid"),
  MALFORMED_POLICY(400, "MalformedPolicy", "The policy is not valid"),
  MALFORMED_POST_REQUEST(400, "MalformedPOSTRequest", "The body is not multipart/form-data"),
  MALFORMED_TRAILER(400, "MalformedTrailerError", "The trailer of the body is not valid"),
  MALFORMED_XML(400, "MalformedXML", "The XML is not well-formed, or does not match the schema"),
  MAX_MESSAGE_LENGTH_EXCEEDED(400, "MaxMessageLengthExceeded", "The request is too large"),
  METADATA_TOO_LARGE(400, "MetadataTooLarge", "The metadata is larger than allowed"),
  METHOD_NOT_ALLOWED(405, "MethodNotAllowed", "The method is not allowed for this resource"),
  NOT_IMPLEMENTED(501, "NotImplemented", "The request asks for a feature that is not implemented"),
  NO_SUCH_BUCKET(404, "NoSuchBucket", "The specified bucket does not exist"),
  NO_SUCH_BUCKET_POLICY(404, "NoSuchBucketPolicy", "The bucket policy does not exist"),
  NO_SUCH_CORS_CONFIGURATION(
      404, "NoSuchCORSConfiguration", "The CORS configuration does not exist"),
  NO_SUCH_KEY(404, "NoSuchKey", "The specified key does not exist."),
  NO_SUCH_PUBLIC_ACCESS_BLOCK(
      404,
      "NoSuchPublicAccessBlockConfiguration",
      "The public access block configuration was not found"),
  NO_SUCH_ENCRYPTION(
      404,
      "ServerSideEncryptionConfigurationNotFoundError",
      "The bucket has no default encryption"),
  NO_SUCH_LIFECYCLE(404, "NoSuchLifecycleConfiguration", "The bucket has no lifecycle rules"),
  NO_SUCH_LOCK_CONFIGURATION(
      404, "ObjectLockConfigurationNotFoundError", "The bucket has no object lock"),
  NO_SUCH_REPLICATION(
      404, "ReplicationConfigurationNotFoundError", "The bucket has no replication rules"),
  NO_SUCH_RETENTION(404, "NoSuchObjectLockConfiguration", "The object has no retention"),
  NO_SUCH_TAG_SET(404, "NoSuchTagSet", "The bucket has no tags"),
  NO_SUCH_UPLOAD(404, "NoSuchUpload", "The multipart upload does not exist"),
  NO_SUCH_VERSION(404, "NoSuchVersion", "The specified version does not exist"),
  NO_SUCH_WEBSITE(404, "NoSuchWebsiteConfiguration", "The bucket is not a website"),
  PRECONDITION_FAILED(
      412, "PreconditionFailed", "At least one of the preconditions you specified did not hold"),
  REQUEST_HEADER_SECTION_TOO_LARGE(
      400, "RequestHeaderSectionTooLarge", "The headers are too large"),
  QUOTA_EXCEEDED(403, "QuotaExceeded", "Storing the object would exceed a quota"),
  REQUEST_TIME_TOO_SKEWED(
      403,
      "RequestTimeTooSkewed",
      "The request time differs from the server's time by more than 15 minutes: check your clock"),
  SERVICE_UNAVAILABLE(503, "ServiceUnavailable", "The service is temporarily unavailable"),
  SHA256_MISMATCH(
      400,
      "XAmzContentSHA256Mismatch",
      "The body does not match the digest in x-amz-content-sha256"),
  SIGNATURE_DOES_NOT_MATCH(
      403, "SignatureDoesNotMatch", "The signature does not match: check the secret key"),
  SLOW_DOWN(503, "SlowDown", "The server is busy: send fewer requests"),
  UNRESOLVABLE_GRANT_BY_EMAIL(
      400,
      "UnresolvableGrantByEmailAddress",
      "Grants by email address are not supported: use the account ID");

  private final int status;
  private final String code;
  private final String message;

  S3Error(int status, String code, String message) {
    this.status = status;
    this.code = code;
    this.message = message;
  }

  public int status() {
    return status;
  }

  public String code() {
    return code;
  }

  /// Returns an exception with the default message.
  public S3Exception exception() {
    return exception(message);
  }

  public S3Exception exception(String customMessage) {
    return new S3Exception(this, customMessage);
  }

  /// Maps a Millrace error code to an S3 error.
  public static S3Error of(ErrorCode code) {
    return switch (code) {
      case INVALID_ARGUMENT, INVALID_KEY, BAD_INPUT -> INVALID_ARGUMENT;
      case ACCESS_DENIED, LINK_ENDED, SECOND_FACTOR_NEEDED, SECOND_FACTOR_MISSING, OBJECT_LOCKED ->
          ACCESS_DENIED;
      case UNAUTHENTICATED -> INVALID_ACCESS_KEY_ID;
      case PRECONDITION_FAILED -> PRECONDITION_FAILED;
      case QUOTA_EXCEEDED -> QUOTA_EXCEEDED;
      case NO_SUCH_BUCKET -> NO_SUCH_BUCKET;
      case BUCKET_EXISTS -> BUCKET_ALREADY_EXISTS;
      case BUCKET_NOT_EMPTY -> BUCKET_NOT_EMPTY;
      case INVALID_BUCKET_NAME -> INVALID_BUCKET_NAME;
      case NO_SUCH_KEY, NO_SUCH_FILE -> NO_SUCH_KEY;
      case NO_SUCH_VERSION -> NO_SUCH_VERSION;
      case INVALID_RANGE -> INVALID_RANGE;
      case TOO_LARGE -> ENTITY_TOO_LARGE;
      case DIGEST_MISMATCH -> BAD_DIGEST;
      case INCOMPLETE_BODY -> INCOMPLETE_BODY;
      case INPUT_CHANGED -> CONDITIONAL_REQUEST_CONFLICT;
      case UNSUPPORTED -> NOT_IMPLEMENTED;
      case NO_SUCH_RECORD, RECORD_EXISTS -> INVALID_REQUEST;
      case UNAVAILABLE,
          TIMEOUT,
          NOT_LEADER,
          INTERRUPTED,
          NO_SUCH_SESSION,
          STALE_EPOCH,
          CHUNK_GONE,
          READ_ONLY,
          TOO_FEW_COPIES ->
          SERVICE_UNAVAILABLE;
      case BUSY, TOO_MANY_REQUESTS, LIMIT_HIT -> SLOW_DOWN;
      case DISK_FULL, VOLUME_FULL -> INSUFFICIENT_STORAGE;
      case CHUNK_DIFFERS,
          NO_SUCH_JOB,
          NO_SUCH_PROGRAM,
          JOB_FAILED,
          CANCELLED,
          PROGRAM_FAILED,
          PLUGIN_FAILED,
          ANSWER_NEEDED,
          HOME_IN_USE,
          HOME_VERSION,
          KEY_MISSING,
          KEY_WRONG,
          CONFIGURATION,
          SANDBOX_INCOMPLETE,
          CORRUPT_DATA,
          CORRUPT_CATALOG,
          CORRUPT_LOG,
          IO_ERROR,
          BUG ->
          INTERNAL_ERROR;
    };
  }
}
