/// Copies the buckets of another S3 server into Millrace. [dev.millrace.s3.imports.SourceServer]
/// reads, and [dev.millrace.s3.imports.BucketImport] copies, repairs and compares one bucket.
@NullMarked
package dev.millrace.s3.imports;

import org.jspecify.annotations.NullMarked;
