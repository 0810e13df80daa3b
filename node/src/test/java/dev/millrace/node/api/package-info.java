/// Contract tests of the Java client, against an embedded node and over HTTP.
@NullMarked
package dev.millrace.node.api;

import org.jspecify.annotations.NullMarked;
