/// The client for external S3 servers, which imports and backups use.
///
/// Start with `S3Client`. `S3Address` parses the user's URL, and `ServerAccess` reads the
/// credentials from the environment. The client signs each `Request`, retries temporary failures,
/// and returns a streamed reply or an in-memory `BufferedResponse`. An error response becomes an
/// `ErrorResponse`, which callers can inspect or throw. `ObjectListing` pages through a bucket's
/// keys.
@NullMarked
package dev.millrace.s3client;

import org.jspecify.annotations.NullMarked;
