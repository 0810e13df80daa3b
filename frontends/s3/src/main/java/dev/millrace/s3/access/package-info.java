/// The S3 handlers that control who may use a bucket: ACLs, policies, the public access block and
/// CORS. Start with `Policies`. Like `Acls` and `Cors`, it parses a request and stores the change
/// in the bucket's `BucketAccess`. This package only stores the settings; they are enforced by the
/// permission check that each request passes.
@NullMarked
package dev.millrace.s3.access;

import org.jspecify.annotations.NullMarked;
