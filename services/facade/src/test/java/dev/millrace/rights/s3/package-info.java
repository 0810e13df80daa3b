/// Tests of S3 permits that need a whole `FrontendService`.
@NullMarked
package dev.millrace.rights.s3;

import org.jspecify.annotations.NullMarked;
