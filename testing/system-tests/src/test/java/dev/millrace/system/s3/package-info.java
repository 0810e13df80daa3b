/// The S3 endpoint and `import s3`, with the programs that people use. Their scripts are in
/// `testing/s3-clients`.
@NullMarked
package dev.millrace.system.s3;

import org.jspecify.annotations.NullMarked;
