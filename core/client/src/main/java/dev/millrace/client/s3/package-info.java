/// What the S3 endpoint asks of the guard: whose access key this is, and what its user may do.
@NullMarked
package dev.millrace.client.s3;

import org.jspecify.annotations.NullMarked;
