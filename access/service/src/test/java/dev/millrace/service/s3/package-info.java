/// Tests of the rules of S3.
@NullMarked
package dev.millrace.service.s3;

import org.jspecify.annotations.NullMarked;
