/// Tests of retention that need a whole `FrontendService`.
@NullMarked
package dev.millrace.files.retention;

import org.jspecify.annotations.NullMarked;
