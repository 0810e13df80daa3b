/// Tests of accounts, permissions and the audit log.
@NullMarked
package dev.millrace.node.access;

import org.jspecify.annotations.NullMarked;
