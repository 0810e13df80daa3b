/// The interface between the S3 endpoint and the code that checks permissions, and the S3 access
/// settings that they share.
///
/// Start with `S3Access`. For each request, the endpoint looks up the access key, verifies the
/// signature, and passes the `S3Action` to `permit`. That checks the caller's permissions and the
/// bucket's `BucketAccess`, and returns a `Millrace` that allows only the authorized action.
@NullMarked
package dev.millrace.client.s3;

import org.jspecify.annotations.NullMarked;
