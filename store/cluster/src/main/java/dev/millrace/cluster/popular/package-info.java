/// Counts the downloads of shared files, and spreads the popular ones over all storage nodes.
@NullMarked
package dev.millrace.cluster.popular;

import org.jspecify.annotations.NullMarked;
