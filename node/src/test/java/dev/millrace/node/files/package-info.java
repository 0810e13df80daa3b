/// Tests of uploads, listings, quotas and retention.
@NullMarked
package dev.millrace.node.files;

import org.jspecify.annotations.NullMarked;
