package dev.millrace.sql.job;

import dev.millrace.base.ByteUnits;
import dev.millrace.base.Bytes;
import dev.millrace.base.Check;
import dev.millrace.base.ErrorCode;
import dev.millrace.base.MillraceException;
import dev.millrace.model.Program;
import dev.millrace.model.TaskLimits;
import dev.millrace.program.Call;
import dev.millrace.program.PieceInput;
import dev.millrace.program.RunNotes;
import dev.millrace.program.Subprocess;
import dev.millrace.program.TaskContext;
import dev.millrace.sql.OwnResults;
import dev.millrace.sql.Query;
import dev.millrace.sql.QueryText;
import dev.millrace.sql.engine.Engine;
import dev.millrace.sql.engine.EngineProcess;
import java.io.IOException;
import java.io.OutputStream;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/// Runs a SQL query as a single task that reads all of the job's inputs, using DuckDB in the
/// sandbox. With `--each`, it is called separately for each input.
///
/// @param runner starts the sandboxed process. It is empty until a worker provides it
record SqlCall(Query query, QueryText text, Optional<Subprocess.Runner> runner) implements Call {
  private static final int MAX_INPUTS = 10_000;

  /// The total input size up to which a single thread and in-memory scratch space are fastest.
  private static final long SMALL_BYTES = 4 * ByteUnits.MIB;

  /// The amount of allowed memory per DuckDB thread, which determines the number of threads.
  private static final long THREAD_BYTES = 256 * ByteUnits.MIB;

  @Override
  public boolean readsInputsTogether() {
    return true;
  }

  @Override
  public int maxInputs() {
    return MAX_INPUTS;
  }

  @Override
  public void checkQueryResults(List<String> labels, Map<String, List<String>> sourcesByResult) {
    OwnResults.requireNone(text, query.answers(), labels, sourcesByResult);
  }

  @Override
  public boolean repeatable() {
    return text.isRepeatable();
  }

  @Override
  public List<String> unenforcedLimits() {
    return runner.map(Subprocess.Runner::notLimited).orElse(List.of());
  }

  @Override
  public Call with(Subprocess.Runner other) {
    return new SqlCall(query, text, Optional.of(other));
  }

  @Override
  public Bytes run(PieceInput input, OutputStream output, TaskContext context) throws IOException {
    Check.that(
        input.segments().size() == context.inputCount(),
        "a query with a part of its %d inputs",
        context.inputCount());
    Subprocess.Runner sandbox = runner.orElseThrow();
    var inputs = new QueryInputs(input, context::check);
    // A `limitFactor` above 1 marks a retry after the query hit a limit, so it isn't small.
    boolean small = input.sizeBytes() <= SMALL_BYTES && context.limitFactor() == 1;
    List<String> notes = new ArrayList<>();
    try {
      sandbox.run(
          EngineProcess.of(inputs.filesForEngine(text), limits(sandbox.limits(context), small)),
          (stdin, stdout) ->
              notes.addAll(
                  new QueryRun(query, text, inputs, new Engine(stdin, stdout)).writeTo(output)),
          context);
    } catch (MillraceException e) {
      throw e.code() == ErrorCode.LIMIT_HIT
          ? e.reworded(e.getMessage() + Program.BEYOND_ONE_WORKER)
          : e;
    }
    RunNotes.report(notes, context);
    return Bytes.EMPTY;
  }

  /// Returns the limits for the DuckDB process. It gets one core for each thread, unless the query
  /// has `--fixed-cores`, and its process limit is raised to allow for those threads. A small
  /// query's scratch space is capped at its memory limit, so that the sandbox keeps it in memory.
  private TaskLimits limits(TaskLimits allowed, boolean small) {
    int threads =
        small
            ? 1
            : Math.clamp(
                allowed.memoryBytes() / THREAD_BYTES,
                1,
                Runtime.getRuntime().availableProcessors());
    int milliCores =
        query.flags().contains(Query.FIXED_CORES) ? allowed.milliCores() : threads * 1000;
    return new TaskLimits(
        allowed.memoryBytes(),
        allowed.processes() + milliCores / 1000,
        milliCores,
        small ? Math.min(allowed.scratchBytes(), allowed.memoryBytes()) : allowed.scratchBytes(),
        allowed.outputBytes(),
        allowed.timeMillis());
  }
}
