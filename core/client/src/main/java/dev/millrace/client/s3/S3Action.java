package dev.millrace.client.s3;

/// An S3 action, as named in bucket policies, and the Millrace permission ([Need]) that allows it.
public enum S3Action {
  LIST_ALL_MY_BUCKETS("ListAllMyBuckets", Need.ACCOUNT),
  CREATE_BUCKET("CreateBucket", Need.ACCOUNT),
  DELETE_BUCKET("DeleteBucket", Need.OWNER),
  LIST_BUCKET("ListBucket", Need.LIST),
  LIST_BUCKET_VERSIONS("ListBucketVersions", Need.LIST),
  LIST_BUCKET_MULTIPART_UPLOADS("ListBucketMultipartUploads", Need.WRITE_PREFIX),
  GET_BUCKET_LOCATION("GetBucketLocation", Need.ANY_RIGHT),
  GET_BUCKET_VERSIONING("GetBucketVersioning", Need.ANY_RIGHT),
  PUT_BUCKET_VERSIONING("PutBucketVersioning", Need.OWNER),
  GET_BUCKET_TAGGING("GetBucketTagging", Need.ANY_RIGHT),
  PUT_BUCKET_TAGGING("PutBucketTagging", Need.OWNER),
  GET_BUCKET_OBJECT_LOCK_CONFIGURATION("GetBucketObjectLockConfiguration", Need.ANY_RIGHT),
  PUT_BUCKET_OBJECT_LOCK_CONFIGURATION("PutBucketObjectLockConfiguration", Need.OWNER),
  GET_LIFECYCLE_CONFIGURATION("GetLifecycleConfiguration", Need.ANY_RIGHT),
  PUT_LIFECYCLE_CONFIGURATION("PutLifecycleConfiguration", Need.OWNER),
  GET_ENCRYPTION_CONFIGURATION("GetEncryptionConfiguration", Need.ANY_RIGHT),
  PUT_ENCRYPTION_CONFIGURATION("PutEncryptionConfiguration", Need.OWNER),
  GET_BUCKET_ACL("GetBucketAcl", Need.OWNER),
  PUT_BUCKET_ACL("PutBucketAcl", Need.OWNER),
  GET_BUCKET_POLICY("GetBucketPolicy", Need.OWNER),
  PUT_BUCKET_POLICY("PutBucketPolicy", Need.OWNER),
  DELETE_BUCKET_POLICY("DeleteBucketPolicy", Need.OWNER),
  GET_BUCKET_POLICY_STATUS("GetBucketPolicyStatus", Need.OWNER),
  GET_BUCKET_PUBLIC_ACCESS_BLOCK("GetBucketPublicAccessBlock", Need.OWNER),
  PUT_BUCKET_PUBLIC_ACCESS_BLOCK("PutBucketPublicAccessBlock", Need.OWNER),
  GET_BUCKET_CORS("GetBucketCORS", Need.OWNER),
  PUT_BUCKET_CORS("PutBucketCORS", Need.OWNER),
  GET_OBJECT("GetObject", Need.READ),
  GET_OBJECT_VERSION("GetObjectVersion", Need.READ),
  GET_OBJECT_TAGGING("GetObjectTagging", Need.READ),
  GET_OBJECT_VERSION_TAGGING("GetObjectVersionTagging", Need.READ),
  GET_OBJECT_ACL("GetObjectAcl", Need.READ),
  GET_OBJECT_VERSION_ACL("GetObjectVersionAcl", Need.READ),
  GET_OBJECT_RETENTION("GetObjectRetention", Need.READ),
  GET_OBJECT_LEGAL_HOLD("GetObjectLegalHold", Need.READ),
  PUT_OBJECT("PutObject", Need.WRITE),
  PUT_OBJECT_TAGGING("PutObjectTagging", Need.WRITE),
  /// Setting tags as part of an upload. Unlike `PUT_OBJECT_TAGGING`, this is allowed to anyone whom
  /// the bucket's ACL lets write. Policies use the same name for both actions.
  TAG_NEW_OBJECT("PutObjectTagging", Need.WRITE),
  PUT_OBJECT_VERSION_TAGGING("PutObjectVersionTagging", Need.WRITE),
  DELETE_OBJECT_TAGGING("DeleteObjectTagging", Need.WRITE),
  DELETE_OBJECT_VERSION_TAGGING("DeleteObjectVersionTagging", Need.WRITE),
  PUT_OBJECT_RETENTION("PutObjectRetention", Need.WRITE),
  PUT_OBJECT_LEGAL_HOLD("PutObjectLegalHold", Need.OBJECT_OWNER),
  PUT_OBJECT_ACL("PutObjectAcl", Need.SHARE),
  /// Granting access to others as part of an upload. Unlike `PUT_OBJECT_ACL`, this is allowed to
  /// anyone whom the bucket's ACL lets write.
  SHARE_NEW_OBJECT("PutObjectAcl", Need.SHARE),
  PUT_OBJECT_VERSION_ACL("PutObjectVersionAcl", Need.SHARE),
  ABORT_MULTIPART_UPLOAD("AbortMultipartUpload", Need.WRITE),
  LIST_MULTIPART_UPLOAD_PARTS("ListMultipartUploadParts", Need.WRITE),
  DELETE_OBJECT("DeleteObject", Need.DELETE),
  DELETE_OBJECT_VERSION("DeleteObjectVersion", Need.DELETE),
  BYPASS_GOVERNANCE_RETENTION("BypassGovernanceRetention", Need.OBJECT_OWNER),
  GET_BUCKET_NOTIFICATION("GetBucketNotification", Need.ANY_RIGHT),
  PUT_BUCKET_NOTIFICATION("PutBucketNotification", Need.OWNER),
  LISTEN_BUCKET_NOTIFICATION("ListenBucketNotification", Need.LIST);

  /// The permission that a user needs for an action, unless a policy allows the action. A bucket's
  /// owners are the users with all four permissions (read, write, delete and share) on the whole
  /// bucket.
  ///
  /// Each constant's argument is true if its actions apply to an object, and false for a bucket.
  public enum Need {
    /// Being signed in. The action doesn't concern an existing bucket.
    ACCOUNT(false),
    /// Any permission anywhere in the bucket.
    ANY_RIGHT(false),
    /// Any permission anywhere in the bucket. The listing shows only what the user may read.
    LIST(false),
    /// Write permission under the request's prefix.
    WRITE_PREFIX(false),
    /// Ownership of the bucket.
    OWNER(false),
    /// Also ownership of the bucket (not of the object), but for an action on an object.
    OBJECT_OWNER(true),
    READ(true),
    WRITE(true),
    DELETE(true),
    /// The read and share permissions.
    SHARE(true);

    /// Whether the action applies to an object rather than to a bucket.
    private final boolean onObject;

    Need(boolean onObject) {
      this.onObject = onObject;
    }

    public boolean onObject() {
      return onObject;
    }
  }

  private final String policyName;
  private final Need need;

  S3Action(String name, Need need) {
    this.policyName = "s3:" + name;
    this.need = need;
  }

  /// The action's name in policies, such as `s3:GetObject`.
  public String policyName() {
    return policyName;
  }

  public Need need() {
    return need;
  }

  /// Returns the corresponding action for a request that specifies a version.
  public S3Action onVersion() {
    return switch (this) {
      case GET_OBJECT -> GET_OBJECT_VERSION;
      case GET_OBJECT_TAGGING -> GET_OBJECT_VERSION_TAGGING;
      case GET_OBJECT_ACL -> GET_OBJECT_VERSION_ACL;
      case PUT_OBJECT_TAGGING -> PUT_OBJECT_VERSION_TAGGING;
      case DELETE_OBJECT_TAGGING -> DELETE_OBJECT_VERSION_TAGGING;
      case PUT_OBJECT_ACL -> PUT_OBJECT_VERSION_ACL;
      case DELETE_OBJECT -> DELETE_OBJECT_VERSION;
      default -> this;
    };
  }
}
