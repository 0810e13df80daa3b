/// Validates a job request and turns it into a job.
///
/// Start with `JobAdmission`. Its `validate` method checks the request, finds the program through
/// `OfferedPrograms`, and pins the inputs to exact versions. Its `admit` method then collects the
/// input sizes needed for planning. `SandboxAdmission` chooses the sandbox level beforehand,
/// `StepAdmission` completes the requests of workflow steps, and `EachPlanner` drops the inputs of
/// an `--each` job whose outputs are up to date.
@NullMarked
package dev.millrace.balancer.admission;

import org.jspecify.annotations.NullMarked;
