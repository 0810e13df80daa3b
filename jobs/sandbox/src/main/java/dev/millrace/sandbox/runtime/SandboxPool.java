package dev.millrace.sandbox.runtime;

import dev.millrace.base.MillraceException;
import dev.millrace.sandbox.CommandWrapper;
import dev.millrace.sandbox.EnvironmentFolder;
import dev.millrace.sandbox.RunningProgram;
import dev.millrace.sandbox.SandboxRequest;
import dev.millrace.sandbox.files.ExposedFiles;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.regex.Pattern;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// A pool of sandboxes that are reused for successive runs (executions) of a job's command, to
/// avoid setting up a new one each time. Runs of different jobs never share a sandbox. A job has at
/// most as many sandboxes as it had concurrent runs. Thread-safe.
final class SandboxPool {
  private static final Logger LOG = LoggerFactory.getLogger(SandboxPool.class);

  /// Variables that the shell treats specially. A reused sandbox sets each run's variables from a
  /// shell, which can't assign these in the ordinary way, so a request that has one gets a new
  /// sandbox.
  private static final Pattern SHELL_VARIABLE =
      Pattern.compile(
          "BASH.*|E?UID|PPID|GROUPS|SHELLOPTS|OPTIND|S?RANDOM|SECONDS|LINENO|EPOCH.*|FUNCNAME|DIRSTACK|HISTCMD");

  /// Everything about a sandbox that is fixed when it is set up. A run can reuse only a sandbox
  /// with an equal key.
  ///
  /// @param setUp the request without its command and variables, which may differ between runs
  /// @param identities the file system identity of each file, which distinguishes it from a later
  ///   replacement at the same path
  private record Key(String job, SandboxRequest setUp, List<Map<String, Object>> identities) {
    static Key of(String job, SandboxRequest request) {
      return new Key(
          job,
          request.withCommandAndDefaultVariables(List.of("sh")),
          request.files().stream()
              .map(file -> ExposedFiles.requireFileIdentity(file.host(), file.folder()))
              .toList());
    }
  }

  private record Member(Key key, ReusableSandbox sandbox) {}

  private final List<Member> members = new CopyOnWriteArrayList<>();

  /// Starts a run in one of its job's sandboxes. Returns nothing if the run needs a single-use
  /// sandbox.
  Optional<RunningProgram> start(
      BubblewrapStarter bubblewrapStarter,
      SandboxRequest request,
      String job,
      Optional<CommandWrapper> wrapper) {
    if (!canShare(request)) {
      return Optional.empty();
    }
    Key key = Key.of(job, request);
    return members.stream()
        .filter(member -> member.key().equals(key))
        .flatMap(member -> member.sandbox().start(request, wrapper).stream())
        .findFirst()
        .or(() -> startInNew(bubblewrapStarter, request, wrapper, key));
  }

  /// Whether a request can run in a reused sandbox. It can't if it allows more scratch space than
  /// memory, writes to its environment or image, uses an image that lacks the standard folders, or
  /// sets one of the shell's special variables.
  private static boolean canShare(SandboxRequest request) {
    return request.limits().scratchBytes() <= request.limits().memoryBytes()
        && request.software().filter(EnvironmentFolder::writable).isEmpty()
        && request.image().stream()
            .allMatch(image -> image.usesDefaultLayout() && image.writableFolders().isEmpty())
        && request.environment().keySet().stream().noneMatch(SHELL_VARIABLE.asMatchPredicate());
  }

  private Optional<RunningProgram> startInNew(
      BubblewrapStarter bubblewrapStarter,
      SandboxRequest request,
      Optional<CommandWrapper> wrapper,
      Key key) {
    members.removeIf(member -> member.sandbox().hasEnded());
    try {
      ReusableSandbox sandbox = ReusableSandbox.open(bubblewrapStarter, request);
      try {
        return sandbox.start(request, wrapper);
      } finally {
        members.add(new Member(key, sandbox));
      }
    } catch (MillraceException e) {
      // A single-use sandbox may still work. If not, it will report the proper error.
      LOG.info("event=sandbox-not-reusable job={} reason=\"{}\"", key.job(), e.getMessage());
      return Optional.empty();
    }
  }

  /// Ends the sandboxes of a job, each as soon as it has no run.
  void endJob(String job) {
    members.stream()
        .filter(member -> member.key().job().equals(job))
        .forEach(member -> member.sandbox().close());
    members.removeIf(member -> member.sandbox().hasEnded());
  }
}
