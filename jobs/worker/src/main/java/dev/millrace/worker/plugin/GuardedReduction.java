package dev.millrace.worker.plugin;

import dev.millrace.model.TaskResult;
import dev.millrace.plugin.Call.Input;
import dev.millrace.plugin.Call.Summary;
import dev.millrace.program.Combine;
import java.io.IOException;
import java.io.OutputStream;
import java.util.List;

/// Runs the final step of a plug-in's `Summary`, which combines the intermediate results of all
/// tasks into the job's result. The output is flushed periodically, because that is where
/// cancellation is detected.
record GuardedReduction(Plugin plugin, String instruction, Summary summary)
    implements Combine.Reduction {
  @Override
  public void reduce(
      List<Combine.InputFile> inputs, List<TaskResult> results, OutputStream jobResult)
      throws IOException {
    PluginInvocation<Boolean> invocation = new PluginInvocation<>(plugin, instruction, "answer");
    GuardedOutput guarded = new GuardedOutput(invocation, jobResult);
    List<Input> allInputs =
        inputs.stream().map(input -> new Input(input.label(), input.sizeBytes())).toList();
    List<byte[]> states = results.stream().map(result -> result.state().toArray()).toList();
    invocation.runOnPluginThread(
        () -> {
          summary.answer(allInputs, states, guarded);
          guarded.flushBuffer();
          return true;
        },
        jobResult::flush);
  }
}
