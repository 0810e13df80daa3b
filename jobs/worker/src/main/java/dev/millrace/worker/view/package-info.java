/// Shows stored files to commands under paths: through FUSE, or else as copies.
@NullMarked
package dev.millrace.worker.view;

import org.jspecify.annotations.NullMarked;
