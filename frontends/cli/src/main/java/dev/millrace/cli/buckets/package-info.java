/// The commands that create, import and remove buckets, and set their storage policy, quota,
/// retention and event targets. Most of them parse a bucket name with `BucketArguments`, call the
/// node and print the result; start with `MakeBucketCommand`. `ImportCommand` is the exception: it
/// copies from the S3 server in this process, and counts the results in `ImportReport`.
@NullMarked
package dev.millrace.cli.buckets;

import org.jspecify.annotations.NullMarked;
