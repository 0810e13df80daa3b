/// What a home keeps and does only as a part of a cluster: its addresses, and shared master keys.
@NullMarked
package dev.millrace.node.cluster;

import org.jspecify.annotations.NullMarked;
