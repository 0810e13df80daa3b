package dev.millrace.sandbox.runtime;

import static java.nio.charset.StandardCharsets.UTF_8;

import dev.millrace.base.SandboxLevel;
import dev.millrace.sandbox.EnvironmentFolder;
import dev.millrace.sandbox.SandboxRequest;
import dev.millrace.sandbox.cgroup.Cgroup;
import dev.millrace.sandbox.cgroup.CgroupFiles;
import dev.millrace.sandbox.files.ExposedFiles;
import dev.millrace.sandbox.files.HostView;
import dev.millrace.sandbox.files.PythonSite;
import dev.millrace.sandbox.files.RunAs;
import dev.millrace.sandbox.launcher.Launch;
import dev.millrace.sandbox.os.CleanupSteps;
import dev.millrace.sandbox.seccomp.SeccompAllowList;
import dev.millrace.sandbox.supervision.PolledGroup;
import dev.millrace.sandbox.supervision.SupervisedProcess;
import dev.millrace.sandbox.supervision.TemporaryFiles;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;

/// Starts sandboxed programs on a machine where namespaces, and therefore bubblewrap, aren't
/// available. A helper process (a [Launcher]) runs each program under Landlock, the Linux feature
/// that restricts file access, and under a system call filter ([SeccompAllowList]). If the kernel
/// lacks Landlock, the program runs without isolation.
///
/// The launcher starts a shell with an empty environment, which waits for a line on its standard
/// input. This class sends that line once the limits are in place. The shell then runs the start
/// script (the *orders*), which executes the program. Nothing that a user supplied is executed
/// before then, not even through `LD_PRELOAD`.
final class LandlockStarter implements ProgramStarter {
  private static final int PIPE_BYTES = 64 * 1024;

  private static final List<String> DEVICES =
      List.of("/dev/null", "/dev/zero", "/dev/full", "/dev/random", "/dev/urandom");

  /// Public information about the machine. The rest of `/proc` is excluded because it shows other
  /// users' command lines.
  private static final List<String> PUBLIC_MACHINE_FILES =
      List.of(
          "/proc/cpuinfo",
          "/proc/meminfo",
          "/proc/stat",
          "/proc/loadavg",
          "/sys/devices/system/cpu",
          "/etc/passwd",
          "/etc/group",
          "/etc/nsswitch.conf");

  private final SandboxResources resources;

  /// Makes host files, such as a job's script, readable by the user that programs run as.
  private final ExposedFiles exposedFiles;

  /// The system folders that programs may read, such as `/usr`.
  private final HostView view;

  private final Path shell;

  /// The Landlock version in use, or 0 if the kernel lacks Landlock.
  private final int landlockAbi;

  LandlockStarter(SandboxResources resources, HostView view, Path shell) {
    this.resources = resources;
    this.exposedFiles = resources.exposedFiles().orElseThrow();
    this.view = view;
    this.shell = shell;
    // Borrow a launcher just to ask which Landlock version the kernel offers.
    CleanupSteps cleanup = new CleanupSteps();
    int offered = cleanup.runOrCleanUp(() -> resources.launchers().take(cleanup).landlockAbi());
    cleanup.run();
    this.landlockAbi = Math.min(offered, resources.facts().maxLandlockAbi());
  }

  @Override
  public SandboxLevel level() {
    return landlockAbi > 0 ? SandboxLevel.RESTRICTED : SandboxLevel.NONE;
  }

  @Override
  public Path shell() {
    return shell;
  }

  int landlockAbi() {
    return landlockAbi;
  }

  @Override
  public SupervisedProcess start(SandboxRequest request) {
    return resources.prepare((name, cgroup, cleanup) -> start(request, name, cgroup, cleanup));
  }

  private SupervisedProcess start(
      SandboxRequest request, String name, Cgroup cgroup, CleanupSteps cleanup) throws IOException {
    RunFolder folder = new RunFolder(exposedFiles, request, level(), name, cleanup);
    // Nothing can be mounted at the sandbox's usual paths, such as `/program`. `RealPaths` and
    // `PythonSite` replace them with host paths in the command and its environment variables.
    RealPaths paths = new RealPaths(request, folder.path(), folder.scratch(), cleanup);
    Map<String, String> environment = paths.environment();
    PythonSite.relocate(environment, exposedFiles);
    environment.putIfAbsent("TZ", "UTC"); // as in a namespace, which hides /etc/localtime
    if (level() == SandboxLevel.RESTRICTED) {
      // Git fails if `/etc/gitconfig` exists but is unreadable.
      environment.putIfAbsent("GIT_CONFIG_NOSYSTEM", "1");
    }
    // Millrace's own JVMs don't need the options, and would echo them into their error messages.
    if (!request.command().contains("/program/java/bin/java")) {
      environment.merge(
          "JAVA_TOOL_OPTIONS", javaOptions(request, paths), (given, added) -> added + " " + given);
    }
    Path startScript =
        folder.write(
            "orders",
            StartScript.orders(request, folder.scratch(), environment, paths.command())
                .getBytes(UTF_8));
    Launcher launcher = resources.launchers().take(cleanup);
    // `group` wraps the kernel's `cgroup`, and also enforces the limits by polling the processes.
    Cgroup group =
        PolledGroup.forLauncher(cgroup, launcher.handle(), request.limits(), folder.scratch());
    Process process = launch(launcher, request, folder, startScript, cleanup);
    PolledGroup.preferAsOomVictim(process.pid());
    cgroup.limit(request.limits());
    joinCgroup(cgroup, process);
    // The limits are in place, so let the waiting shell run the program.
    process.getOutputStream().write(StartScript.GO.getBytes(UTF_8));
    // `killGroup` has nothing to do, because `group` already covers all of the processes.
    return resources.watch(
        new SupervisedProcess.Parts(
            process,
            group,
            request.limits(),
            /* programStarted= */ () -> true,
            /* killGroup= */ () -> {},
            cleanup,
            TemporaryFiles.none()));
  }

  /// Java ignores `TMPDIR`, and finds no [VisibleLimits] without a mount namespace.
  private static String javaOptions(SandboxRequest request, RealPaths paths) {
    return "-Djava.io.tmpdir=%s -XX:MaxRAM=%d -XX:ActiveProcessorCount=%d"
        .formatted(paths.scratch(), request.limits().memoryBytes(), request.limits().wholeCores());
  }

  private static void joinCgroup(Cgroup cgroup, Process process) {
    try {
      for (Path members : cgroup.procsFiles()) {
        CgroupFiles.write(members, process.pid());
      }
    } catch (IOException _) {
      // Joining is optional: without namespaces, only the limits enforced by polling are
      // guaranteed.
    }
  }

  /// Lists the paths that the program may read and write, compiles its system call filter, and has
  /// the launcher start the waiting shell. An administrator's own command has `RELAXED` trust, and
  /// may access a few more paths. The request's `software` is a stored environment, such as Python
  /// and its packages.
  private Process launch(
      Launcher launcher,
      SandboxRequest request,
      RunFolder folder,
      Path startScript,
      CleanupSteps cleanup)
      throws IOException {
    boolean relaxed = request.trust() == SandboxRequest.Trust.RELAXED;
    List<String> readable = new ArrayList<>(PUBLIC_MACHINE_FILES);
    readable.add(PythonSite.folder(exposedFiles).toString());
    Stream.concat(view.readablePaths().stream(), folder.readable().stream())
        .forEach(path -> readable.add(path.toString()));
    List<String> writable = new ArrayList<>(DEVICES);
    writable.add(folder.scratch().toString());
    request
        .software()
        .ifPresent(software ->
            (software.writable() ? writable : readable).add(software.host().toString()));
    // While `tar` unpacks an environment, the system call filter also lets it set the modification
    // times of open files.
    boolean unpacks =
        request.software().filter(it -> it.access() == EnvironmentFolder.Access.UNPACK).isPresent();
    if (relaxed) {
      readable.addAll(List.of("/proc", "/sys/fs/cgroup"));
      writable.add("/dev/shm");
    }
    Path filter =
        folder.write(
            "filter",
            SeccompAllowList.compile(
                resources.architecture().orElseThrow(), landlockAbi, relaxed, unpacks));
    // The pipes are the program's standard input, output and error. Each `ReusablePipe` holds a
    // read end of its own, which keeps the pipe in existence until both sides have opened it by its
    // path. These spare ends are closed as soon as the shell has started.
    CleanupSteps spareEnds = new CleanupSteps();
    try {
      List<ReusablePipe> pipes = List.of(pipe(spareEnds), pipe(spareEnds), pipe(spareEnds));
      Launch launch =
          new Launch(
              StartScript.waitingCommand(shell, /* cgroupJoinFiles= */ List.of(), startScript),
              pipes.stream().map(pipe -> pipe.path().toString()).toList(),
              resources.facts().runsAsRoot() ? RunAs.UNPRIVILEGED_HOST_ID : Launch.SAME_USER,
              landlockAbi,
              filter.toString(),
              readable,
              writable);
      return launcher.start(
          launch,
          cleanup.closeLater(pipes.get(0).openWriter()),
          cleanup.closeLater(pipes.get(1).openReader()),
          cleanup.closeLater(pipes.get(2).openReader()));
    } finally {
      spareEnds.run();
    }
  }

  private ReusablePipe pipe(CleanupSteps cleanup) throws IOException {
    ReusablePipe pipe = new ReusablePipe(PIPE_BYTES, cleanup);
    if (resources.facts().runsAsRoot()) { // Only the owner of a pipe can open it as /dev/stdin.
      Files.setAttribute(pipe.path(), "unix:uid", RunAs.UNPRIVILEGED_HOST_ID);
    }
    return pipe;
  }
}
