package dev.millrace.balancer.schedule;

import dev.millrace.balancer.admission.JobAdmission.Admitted;
import dev.millrace.balancer.plan.PieceCutter;
import dev.millrace.model.Program;
import dev.millrace.plugin.Split;

/// Decides how many small input files may be packed into one piece, which is the input of one task.
/// Pure.
///
/// A shell command over whole files starts a process for each file, whatever its size, so packing
/// saves little. Such files get a piece each where possible, which lets each run on any slot and
/// fail on its own.
final class InputPackingLimit {
  /// The approximate maximum number of pieces in a shell command's job, because each piece costs a
  /// catalog row and a disk sync.
  static final int MAX_COMMAND_PIECES = 4096;

  private InputPackingLimit() {}

  static int inputsPerPiece(Admitted job) {
    Program program = job.spec().program();
    // Never pack inputs that each get their own output (`--each`), or that each stand for one row
    // of a parameter table.
    if (program.settings().each() || program.settings().rows()) {
      return 1;
    }
    return program instanceof Program.Executable && job.call().split() instanceof Split.WholeFile
        ? Math.max(1, Math.ceilDiv(job.layout().inputs(), MAX_COMMAND_PIECES))
        : PieceCutter.PACKED_INPUTS;
  }
}
