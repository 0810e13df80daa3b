package dev.millrace.worker.plugin;

import dev.millrace.base.ByteUnits;
import dev.millrace.base.Bytes;
import dev.millrace.plugin.Call.Summary;
import dev.millrace.plugin.Piece;
import dev.millrace.plugin.Split;
import dev.millrace.program.Call;
import dev.millrace.program.Combine;
import dev.millrace.program.PieceInput;
import dev.millrace.program.TaskContext;
import java.io.IOException;
import java.io.OutputStream;
import java.util.Optional;

/// Adapts a plug-in's call (one of its programs, with the options already parsed) to the internal
/// [Call] interface. It guards against plug-in code that throws, hangs or returns invalid values.
///
/// @param split how the input is divided into *pieces*, one for each task. It is read from the
///   plug-in once, so the plug-in can't change it later
/// @param summary computes the job's result from the *states* (intermediate results) of all tasks.
///   Empty if the tasks write the result themselves
record GuardedCall(
    Plugin plugin, String instruction, Split split, Optional<Summary> summary, Run code)
    implements Call {
  static final long STATE_BYTES = ByteUnits.MIB;

  /// The plug-in's code for one piece.
  interface Run {
    /// Runs, and returns the state of the piece.
    byte[] run(Piece piece, OutputStream output) throws IOException;
  }

  @Override
  public Combine combine() {
    return summary
        .<Combine>map(one -> new Combine.Aggregate(new GuardedReduction(plugin, instruction, one)))
        .orElseGet(Combine.ConcatenateInOrder::new);
  }

  @Override
  public Bytes run(PieceInput input, OutputStream output, TaskContext context) throws IOException {
    PluginInvocation<Bytes> invocation = new PluginInvocation<>(plugin, instruction, "run");
    PluginResources resources = context.cached(PluginResources.class, PluginResources::new);
    GuardedOutput guardedOutput = new GuardedOutput(invocation, output);
    GuardedPiece piece = new GuardedPiece(invocation, resources.of(plugin), input, context);
    return invocation.runOnTaskThread(
        () -> {
          byte[] state = code.run(piece, guardedOutput);
          guardedOutput.flushBuffer();
          return validateState(state, invocation);
        },
        context);
  }

  private static Bytes validateState(byte[] state, PluginInvocation<Bytes> invocation) {
    if (state == null) {
      throw invocation.failure("its state is null");
    }
    if (state.length > STATE_BYTES) {
      throw invocation.failure(
          "its state has " + state.length + " bytes, more than the " + STATE_BYTES + " allowed");
    }
    return Bytes.copyOf(state);
  }
}
