package dev.millrace.worker.executable;

import static java.nio.charset.StandardCharsets.UTF_8;

import dev.millrace.base.ByteUnits;
import dev.millrace.base.ErrorCode;
import dev.millrace.base.MillraceException;
import dev.millrace.model.JobOptions;
import dev.millrace.model.TaskLimits;
import dev.millrace.program.StoredFile;
import dev.millrace.program.TaskContext;
import dev.millrace.sandbox.ImageRoot;
import dev.millrace.sandbox.RunningProgram;
import dev.millrace.sandbox.Sandbox;
import dev.millrace.sandbox.SandboxEnd;
import dev.millrace.sandbox.SandboxRequest;
import java.io.OutputStream;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Consumer;

/// Runs the command of a workflow step in a sandboxed container image, and returns the same exit
/// statuses as `docker run`, except that a command never succeeds after a limit has killed one of
/// its processes. A *step* is a container that a workflow engine has started, and that Millrace
/// runs as a job. When Millrace refuses or stops the command, the reason is the last line of
/// standard error.
public record ContainerRun(
    Sandbox sandbox,
    JobOptions options,
    TaskContext context,
    OutputStream stdout,
    OutputStream stderr) {
  /// The exit status that `timeout(1)` uses for a command that ran too long.
  private static final int TIMED_OUT = 124;

  /// The exit status that `docker run` uses if it couldn't start the container.
  private static final int NOT_STARTED = 125;

  /// A command that is ended by a signal has this status plus the signal's number, as in a shell.
  private static final int SIGNALLED = 128;

  /// The exit status after SIGKILL.
  private static final int KILLED = SIGNALLED + 9;

  /// Runs the command to its end, and returns its exit status.
  ///
  /// @param root the container image's files, which replace those of the machine
  /// @param onStart receives an action that kills the command
  /// @throws MillraceException CANCELLED, or any error from reading or writing a stream
  public int run(
      ImageRoot root,
      List<String> command,
      Map<String, String> variables,
      Optional<StoredFile> stdin,
      Consumer<Runnable> onStart) {
    TaskLimits limits = Shell.limits(options, context);
    RunningProgram running;
    try {
      // The command sees only the image, which `withEnvironment` adds to the request.
      var request =
          new SandboxRequest(
              command,
              variables,
              /* files= */ List.of(),
              Shell.sandboxLimits(limits),
              /* unsandboxed= */ false,
              /* folders= */ List.of(),
              /* software= */ Optional.empty());
      running = sandbox.start(request.withEnvironment(root));
    } catch (MillraceException e) {
      return reportStartFailure(e);
    }
    onStart.accept(running::kill);

    // The first callback writes the command's standard input, and the second reads its output.
    ProgramRun.Ended ended =
        new ProgramRun(running, context, /* maxOutputBytes= */ Long.MAX_VALUE)
            .withErrorsTo(stderr)
            .run(
                pipe -> {
                  if (stdin.isPresent()) {
                    StdinPipe.feed(stdin.get(), pipe);
                  }
                },
                pipe -> ProgramRun.copy(pipe, stdout));

    if (ended.reached().contains(ReachedLimit.OPEN_FILES)) {
      print(
          "the step probably reached its limit on open files: keep fewer files open in each process");
    }
    // bash waits for a free process, and other programs may carry on without the one they wanted.
    boolean lostProcess =
        ended.reached().contains(ReachedLimit.PROCESSES)
            && (!ended.reached().contains(ReachedLimit.FORK_RETRIED)
                || ended.reached().contains(ReachedLimit.FORK_FAILED));
    int status = status(ended.end(), limits);
    return lostProcess
        ? printReason(
            status == 0 ? KILLED : status,
            "the step was refused a process or thread, because it may have only %d: start fewer at once, or raise its limit"
                .formatted(limits.processes()))
        : status;
  }

  /// Reports that the scratch limit has refused a write, and returns the step's exit status.
  public int reportFullScratch() {
    return printReason(
        KILLED,
        "the step's files exceeded %s, so it was stopped and its changes were discarded: raise its scratch limit"
            .formatted(ByteUnits.format(options.limits().scratchBytes())));
  }

  /// Handles a failure to start the command. If the cause is a mistake in the step
  /// (INVALID_ARGUMENT), prints the reason and returns the exit status. Otherwise rethrows `why`.
  public int reportStartFailure(MillraceException why) {
    if (why.code() != ErrorCode.INVALID_ARGUMENT) {
      throw why;
    }
    return printReason(NOT_STARTED, String.valueOf(why.getMessage()));
  }

  private int status(SandboxEnd end, TaskLimits limits) {
    return switch (end) {
      case SandboxEnd.Exited(int code) -> code;
      case SandboxEnd.Signalled(int signal) -> SIGNALLED + signal;
      case SandboxEnd.OutOfMemory _ ->
          printReason(
              KILLED,
              "the step used more than its %s of memory: give it more"
                  .formatted(ByteUnits.format(limits.memoryBytes())));
      case SandboxEnd.OutOfTime _ ->
          printReason(
              TIMED_OUT,
              "the step took longer than %d ms: raise its time limit"
                  .formatted(limits.timeMillis()));
      case SandboxEnd.OutOfProcesses _ ->
          printReason(
              KILLED,
              "the step had more than %d processes and threads: raise its limit"
                  .formatted(limits.processes()));
      case SandboxEnd.OutOfScratch _ ->
          printReason(
              KILLED,
              "the step's temporary files exceeded %s: raise its scratch limit"
                  .formatted(ByteUnits.format(limits.scratchBytes())));
      case SandboxEnd.Refused(String why) ->
          printReason(NOT_STARTED, "the sandbox could not start the step: " + why);
    };
  }

  /// Writes the reason to standard error, and returns `status` unchanged.
  private int printReason(int status, String reason) {
    print(reason);
    return status;
  }

  private void print(String reason) {
    byte[] line = ("millrace: " + reason + "\n").getBytes(UTF_8);
    ProgramRun.write(stderr, line, line.length);
  }
}
