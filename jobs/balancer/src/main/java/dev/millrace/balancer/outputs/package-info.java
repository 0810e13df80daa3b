/// Publishes the files that jobs write.
///
/// Start with `OutputPublisher`. When an `--each` job finishes, the publisher uses `OutputFolder`
/// to find each input's earlier files (an `OutputSet`), and replaces them with the new files.
/// Admission uses the same class to decide which outputs are up to date, and so does the console's
/// preview of a job.
@NullMarked
package dev.millrace.balancer.outputs;

import org.jspecify.annotations.NullMarked;
