package dev.millrace.balancer.schedule;

import dev.millrace.balancer.admission.JobAdmission.Admitted;
import dev.millrace.balancer.plan.PieceCutter;
import dev.millrace.model.Program;
import dev.millrace.plugin.Split;

/// How many small inputs may share a piece. Pure.
///
/// A command over whole inputs starts once for each input, whatever its size. So bytes say little
/// about its cost, and packing saves little. An input with a piece of its own can run on any slot,
/// and fails alone.
final class InputPackingLimit {
  /// A job of commands has about this many pieces at most, because each piece costs a row and a
  /// sync.
  static final int COMMAND_PIECES = 4096;

  private InputPackingLimit() {}

  static int inputsPerPiece(Admitted job) {
    Program program = job.spec().program();
    if (program.settings().each() || program.settings().rows()) {
      return 1;
    }
    return program instanceof Program.Executable && job.call().split() instanceof Split.WholeFile
        ? Math.max(1, Math.ceilDiv(job.layout().inputs(), COMMAND_PIECES))
        : PieceCutter.PACKED_INPUTS;
  }
}
