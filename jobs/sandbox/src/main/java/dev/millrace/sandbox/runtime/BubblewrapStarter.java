package dev.millrace.sandbox.runtime;

import dev.millrace.base.SandboxLevel;
import dev.millrace.base.Waits;
import dev.millrace.sandbox.DiskScratch;
import dev.millrace.sandbox.ImageRoot;
import dev.millrace.sandbox.ReadOnlyFile;
import dev.millrace.sandbox.SandboxRequest;
import dev.millrace.sandbox.cgroup.Cgroup;
import dev.millrace.sandbox.cgroup.Controller;
import dev.millrace.sandbox.files.ExposedFiles;
import dev.millrace.sandbox.files.HostTools;
import dev.millrace.sandbox.files.HostView;
import dev.millrace.sandbox.files.ImageFiles;
import dev.millrace.sandbox.files.InstalledFiles;
import dev.millrace.sandbox.files.PythonSite;
import dev.millrace.sandbox.files.RunAs;
import dev.millrace.sandbox.supervision.PolledGroup;
import dev.millrace.sandbox.supervision.SupervisedProcess;
import dev.millrace.sandbox.supervision.TemporaryFiles;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.UnaryOperator;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/// Starts programs in a sandbox with bubblewrap (`bwrap`), which isolates them in Linux namespaces.
///
/// To save time, each start uses a shell that is already waiting in a new cgroup (see
/// `WarmShells`). The shell executes `bwrap`. If the node runs as root, the shell executes
/// `setpriv` instead, which drops root's privileges and then executes `bwrap`.
///
/// Each of these steps replaces the previous one in the same process. A sandbox therefore needs
/// only bubblewrap's two processes in addition to the program.
final class BubblewrapStarter implements ProgramStarter {
  private final SandboxResources resources;
  private final ExposedFiles exposedFiles;
  private final HostView view;
  private final WarmShells shells;
  private final Tools tools;
  private final ProcessIds ids;
  private final VisibleLimits visibleLimits;
  private final Set<String> unsupportedOptions;
  private final UnaryOperator<List<String>> optionsFilter;

  /// The paths of the system tools that are needed.
  ///
  /// @param setpriv present only if this process runs as root
  record Tools(Path bubblewrap, Optional<Path> setpriv) {}

  /// @param exposedFiles makes the host's files available to programs
  /// @param view the host's system files that every program sees, such as `/usr`
  /// @param optionsFilter returns bubblewrap's options unchanged, except in tests, which alter them
  ///   to check that the sandbox's self-test notices
  BubblewrapStarter(
      SandboxResources resources,
      ExposedFiles exposedFiles,
      HostView view,
      WarmShells shells,
      Tools tools,
      UnaryOperator<List<String>> optionsFilter)
      throws IOException {
    this.resources = resources;
    this.exposedFiles = exposedFiles;
    this.view = view;
    this.shells = shells;
    this.tools = tools;
    this.ids = new ProcessIds(resources, shells.shell());
    this.visibleLimits = new VisibleLimits(resources, exposedFiles);
    this.optionsFilter = optionsFilter;
    // Find out which optional flags this version of bubblewrap lacks, from its help text. If there
    // is no help text, assume that it has them all.
    Process help =
        resources
            .starter()
            .start(List.of(tools.bubblewrap().toString(), "--help"), Map.of(), Path.of("/"));
    String usage = new String(help.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
    this.unsupportedOptions =
        Stream.concat(
                BwrapOptions.OPTIONAL.stream()
                    .filter(option -> !usage.isEmpty() && !usage.contains(option + " ")),
                Stream.of(BwrapOptions.OVERLAY)
                    .filter(option -> !usage.contains(option) || !canMountOverlay()))
            .collect(Collectors.toSet());
  }

  /// Tries to mount an overlay, because that also depends on the kernel and on the file system that
  /// holds the images.
  private boolean canMountOverlay() {
    String folder = PythonSite.folder(exposedFiles).toString();
    List<String> words = bubblewrap();
    words.addAll(List.of("--unshare-user", "--ro-bind", "/", "/", "--overlay-src", folder));
    words.addAll(List.of(BwrapOptions.OVERLAY, folder, shell().toString(), "-c", ":"));
    Process trial = resources.starter().start(words, Map.of(), Path.of("/"));
    Waits.uninterrupted(trial::waitFor);
    return trial.exitValue() == 0;
  }

  /// Returns `FULL` if cgroups enforce the limits and this version of bubblewrap supports all
  /// optional flags. Otherwise, returns `WATCHED`, at which the limits are enforced by polling.
  @Override
  public SandboxLevel level() {
    return BwrapOptions.OPTIONAL.stream().allMatch(this::supports) && hasCgroups()
        ? SandboxLevel.FULL
        : SandboxLevel.WATCHED;
  }

  boolean hasCgroups() {
    return resources
        .cgroupFactory()
        .controllers()
        .containsAll(Set.of(Controller.MEMORY, Controller.PIDS));
  }

  boolean supports(String option) {
    return !unsupportedOptions.contains(option);
  }

  @Override
  public Path shell() {
    return shells.shell();
  }

  @Override
  public SupervisedProcess start(SandboxRequest request) {
    return startOnce(request, /* moreOptions= */ List.of(), /* inputs= */ List.of());
  }

  /// Starts a sandbox that runs only this program, unlike the reusable one of `startInit`. The
  /// command is wrapped in a start script, which differs for a container image.
  private SupervisedProcess startOnce(
      SandboxRequest request, List<String> moreOptions, List<Path> inputs) {
    if (request.image().isEmpty()) {
      return start(
          request, StartScript.afterSandboxSetup(shell(), request.command()), moreOptions, inputs);
    }
    resources.copyHostTools();
    return start(
        request,
        ImageStart.firstProcess(request),
        Stream.concat(BwrapOptions.FOR_IMAGE.stream(), moreOptions.stream()).toList(),
        inputs);
  }

  /// Starts a program in a sandbox that has its own range of process ids (see [ProcessIds]).
  /// Bubblewrap waits for one byte on standard input before it starts the program, so that the
  /// range can be set first.
  SupervisedProcess startWithNewIds(SandboxRequest request) {
    SupervisedProcess supervised =
        startOnce(request, BwrapOptions.WAIT_BEFORE_START, List.of(Path.of("/proc/self/fd/0")));
    try {
      supervised.awaitNamespaces().ifPresent(ids::setNextPid);
      supervised.stdin().write('\n');
      supervised.stdin().flush();
    } catch (IOException _) {
      // The sandbox has ended, and its exit status will report why.
    }
    return supervised;
  }

  /// Sets the next process id in the sandbox whose first process is `firstProcess`. See
  /// [ProcessIds#setNextPid].
  void setNextPid(Path firstProcess) {
    ids.setNextPid(firstProcess);
  }

  /// Starts a reusable sandbox, which is configured as in `request` and can run several programs.
  /// Its first process is a shell that reads commands from standard input.
  ///
  /// @param pipes three pipes, which the shell receives as descriptors 3 to 5
  SupervisedProcess startInit(SandboxRequest request, List<Path> pipes) throws IOException {
    for (Path pipe : pipes) {
      giveToSandboxUser(pipe);
    }
    // Bubblewrap reads `program` from descriptor 6, and puts a copy in the sandbox at `INIT`. That
    // is the shell itself, or in a container image, the host's dynamic linker, which then loads the
    // host's shell.
    List<String> init = List.of(BwrapOptions.INIT, "-s");
    Path program = shell();
    if (request.image().isPresent()) {
      resources.copyHostTools();
      init = HostTools.commandWithLoader(BwrapOptions.INIT, "sh", "-s");
      program = HostTools.loader(exposedFiles);
    }
    return start(
        request.withCommandAndDefaultVariables(init),
        init,
        BwrapOptions.FOR_INIT,
        Stream.concat(pipes.stream(), Stream.of(program)).toList());
  }

  /// Runs `command` in a new sandbox, using one of the waiting shells.
  ///
  /// @param inputs the files that bubblewrap receives as open descriptors, numbered from 3
  private SupervisedProcess start(
      SandboxRequest request, List<String> command, List<String> moreOptions, List<Path> inputs) {
    WarmShells.Shell shell = shells.take();
    return shell
        .cleanup()
        .runOrCleanUp(() -> {
          List<Path> files = new ArrayList<>();
          for (ReadOnlyFile file : request.files()) {
            Path open = exposedFiles.expose(file.host(), file.folder());
            shell.cleanup().add(() -> exposedFiles.release(open));
            files.add(open);
          }
          // The program gets scratch space at `/tmp` unless its image mounts something else there.
          // `scratch` is present only if that space is on disk rather than in memory.
          boolean hasScratch = request.image().filter(ImageRoot::replacesScratch).isEmpty();
          Optional<DiskScratch.Folder> scratch =
              !hasScratch
                  ? Optional.empty()
                  : resources.scratch().orElseThrow().open(request.limits());
          scratch.ifPresent(folder -> shell.cleanup().add(folder.remove()));
          List<String> extraOptions = new ArrayList<>(moreOptions);
          // Only users' commands, which have further options, need this. Millrace's own programs
          // are told their limits.
          if (!moreOptions.isEmpty()) {
            extraOptions.addAll(
                visibleLimits.options(request.limits(), shell.cgroup(), shell.cleanup()));
          }
          List<String> options =
              optionsFilter.apply(
                  BwrapOptions.of(
                      view,
                      exposedFiles,
                      request,
                      files,
                      scratch.map(DiskScratch.Folder::path),
                      extraOptions,
                      unsupportedOptions));
          handOverStreams(shell.process());
          var temporaryFiles =
              new TemporaryFiles(
                  shell.process().pid(),
                  request.limits().scratchBytes(),
                  foldersInMemory(request, /* withScratch= */ hasScratch && scratch.isEmpty()),
                  scratch);
          Cgroup cgroup = shell.cgroup();
          // Enforce the limits by polling. If memory runs out between two polls, the kernel should
          // kill this program rather than the node.
          if (level() == SandboxLevel.WATCHED) {
            PolledGroup.preferAsOomVictim(shell.process().pid());
            cgroup =
                PolledGroup.forBubblewrap(
                    cgroup, shell.process().toHandle(), request.limits(), temporaryFiles);
          }
          shell.execute(request, nulSeparated(options), inputs, wrapped(command));
          return resources.watch(
              new SupervisedProcess.Parts(
                  shell.process(),
                  cgroup,
                  request.limits(),
                  /* programStarted= */ () -> ran(shell.files().status()),
                  /* killGroup= */ () -> {},
                  shell.cleanup(),
                  temporaryFiles));
        });
  }

  private static List<String> foldersInMemory(SandboxRequest request, boolean withScratch) {
    List<String> folders = new ArrayList<>(List.of(TemporaryFiles.SHARED_MEMORY));
    if (withScratch) {
      folders.add(ImageFiles.SCRATCH);
    }
    request
        .image()
        .ifPresent(image -> folders.addAll(new ImageMounts(image, request).writableFolders()));
    return folders;
  }

  /// Transfers ownership of a pipe to the programs' user. A program that opens `/dev/stdin` reopens
  /// its pipe, which only the owner may do.
  private void giveToSandboxUser(Path pipe) throws IOException {
    if (tools.setpriv().isPresent()) {
      Files.setAttribute(pipe, "unix:uid", RunAs.UNPRIVILEGED_HOST_ID);
    }
  }

  /// Gives the pipes of the shell's standard input, output and error to the programs' user.
  private void handOverStreams(Process shell) {
    if (tools.setpriv().isEmpty()) {
      return;
    }
    try {
      for (int stream = 0; stream <= 2; stream++) {
        try (ShellPipe pipe = ShellPipe.open(shell, stream)) {
          giveToSandboxUser(pipe.path());
        }
      }
    } catch (IOException _) {
      // If the shell has ended, it will report why. If it is stuck, or root lacks the permission,
      // this only breaks paths such as `/dev/stdin`.
    }
  }

  /// Returns the start of a command line: `setpriv` if needed, and `bwrap`.
  private List<String> bubblewrap() {
    List<String> words = new ArrayList<>();
    tools
        .setpriv()
        .ifPresent(setpriv -> {
          String id = Integer.toString(RunAs.UNPRIVILEGED_HOST_ID);
          words.addAll(List.of(setpriv.toString(), "--reuid", id, "--regid", id));
          words.addAll(List.of("--clear-groups", "--no-new-privs"));
        });
    words.add(tools.bubblewrap().toString());
    return words;
  }

  /// Returns the command line that runs `command` in a sandbox. `--args` makes bubblewrap read its
  /// options from a file descriptor, separated by NUL bytes.
  private List<String> wrapped(List<String> command) {
    List<String> words = bubblewrap();
    words.addAll(List.of("--args", Integer.toString(BwrapOptions.OPTIONS_DESCRIPTOR), "--"));
    words.addAll(command);
    return words;
  }

  private static byte[] nulSeparated(List<String> words) throws IOException {
    ByteArrayOutputStream bytes = new ByteArrayOutputStream();
    for (String word : words) {
      bytes.write(word.getBytes(StandardCharsets.UTF_8));
      bytes.write(0);
    }
    return bytes.toByteArray();
  }

  /// Whether the program was executed. Only then does bubblewrap write its exit code to the status
  /// file.
  private static boolean ran(Path status) {
    try {
      return Files.readString(status).contains("\"exit-code\"");
    } catch (IOException e) {
      return false; // bubblewrap did not get that far
    }
  }

  /// Returns the additional host paths that sandboxed programs can see: files that installed
  /// software needs, and the folders that an administrator has shared.
  List<String> extraVisiblePaths() {
    return Stream.concat(
            view.installed().exposedPaths().stream().map(InstalledFiles.ExposedPath::inside),
            view.shared().stream().map(Path::toString))
        .toList();
  }
}
