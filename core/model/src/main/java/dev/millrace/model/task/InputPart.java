package dev.millrace.model.task;

import dev.millrace.base.Check;
import dev.millrace.model.ObjectRef;
import dev.millrace.model.Stored;
import java.util.Optional;

/// The range of one input file that a task processes.
///
/// @param input the input's index in the job, starting at 0
/// @param label the name under which the input appears in results
/// @param version the input's exact version
/// @param stored the location and encryption key of the content. If it is absent, the worker asks
///   the catalog. This keeps a task order with thousands of small inputs from carrying their
///   contents, which the catalog stores inline
/// @param offset the start of the range within the input
/// @param lengthBytes the length of the range, which is 0 for an empty input
public record InputPart(
    int input,
    String label,
    ObjectRef version,
    Optional<Stored> stored,
    long offset,
    long lengthBytes) {
  public InputPart {
    Check.that(
        input >= 0 && offset >= 0 && lengthBytes >= 0,
        "input %d: %d bytes from %d",
        input,
        lengthBytes,
        offset);
  }
}
