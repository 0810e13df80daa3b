/// Tests of backup and restore.
@NullMarked
package dev.millrace.node.backup;

import org.jspecify.annotations.NullMarked;
