/// Tests of rules, the change feed and event notifications.
@NullMarked
package dev.millrace.node.rules;

import org.jspecify.annotations.NullMarked;
