/// Tests of recovery from failed disks, lost catalogs, shutdowns and wrong clocks.
@NullMarked
package dev.millrace.node.recovery;

import org.jspecify.annotations.NullMarked;
