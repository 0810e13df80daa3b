/// Tests of the S3 API and of imports from S3.
@NullMarked
package dev.millrace.node.s3;

import org.jspecify.annotations.NullMarked;
