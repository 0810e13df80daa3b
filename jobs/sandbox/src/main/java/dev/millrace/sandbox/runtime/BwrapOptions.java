package dev.millrace.sandbox.runtime;

import dev.millrace.sandbox.EnvironmentFolder;
import dev.millrace.sandbox.ImageRoot;
import dev.millrace.sandbox.ReadOnlyFolder;
import dev.millrace.sandbox.SandboxRequest;
import dev.millrace.sandbox.files.ExposedFiles;
import dev.millrace.sandbox.files.HostTools;
import dev.millrace.sandbox.files.HostView;
import dev.millrace.sandbox.files.ImageFiles;
import dev.millrace.sandbox.files.PythonSite;
import dev.millrace.sandbox.files.RunAs;
import dev.millrace.sandbox.supervision.TemporaryFiles;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Predicate;

/// Builds the options for bubblewrap (`bwrap`), the Linux tool that sandboxes one execution of a
/// program. The options are in the order in which bubblewrap applies them.
///
/// Each namespace is requested by name, because `--unshare-all` and the options ending in `-try`
/// would silently omit namespaces that the machine doesn't allow.
///
/// The root and `/dev` are temporary file systems, which are writable until `--remount-ro`.
/// `/dev/shm` is also a temporary file system. [TemporaryFiles] explains its size, and that of
/// `/tmp`.
///
/// bubblewrap reads the options from a file, because everyone on the machine, including the
/// program, could read them on a command line.
final class BwrapOptions {
  // The file descriptors to which bubblewrap writes its status, and from which it reads these
  // options and the seccomp filter.
  static final int STATUS_DESCRIPTOR = 7;
  static final int OPTIONS_DESCRIPTOR = 8;
  static final int FILTER_DESCRIPTOR = 9;

  /// The executable that a [ReusableSandbox] runs as its first process. It is a copy of the shell,
  /// which bubblewrap reads from file descriptor 6.
  static final String INIT = "/dev/sh";

  /// The extra options for a reusable sandbox, whose first process (PID 1) runs one command after
  /// another. The commands can't kill that process, because Linux protects a namespace's PID 1 from
  /// their signals. They can't access its memory or descriptors either, because mode 0111 makes its
  /// executable unreadable: see `PR_SET_DUMPABLE` in prctl(2).
  static final List<String> FOR_INIT =
      List.of("--as-pid-1", "--perms", "0111", "--file", "6", INIT, "--mqueue", "/dev/mqueue");

  /// The extra options for a container image. Without `--as-pid-1`, bubblewrap would add a PID 1
  /// process of its own, which runs briefly without the seccomp filter.
  static final List<String> FOR_IMAGE = List.of("--as-pid-1");

  /// Makes bubblewrap wait for one byte on descriptor 3 before it starts the program.
  static final List<String> WAIT_BEFORE_START = List.of("--block-fd", "3");

  /// The options that were added after bubblewrap 0.4, and are left out if the installed version
  /// lacks them. The seccomp filter then does the work of `--disable-userns`. Polling the space in
  /// use replaces `--size`, and starting with an empty environment replaces `--clearenv`.
  static final Set<String> OPTIONAL = Set.of("--disable-userns", "--size", "--perms", "--clearenv");

  /// Mounts an overlay whose changes are discarded. It needs bubblewrap 0.11 and Linux 5.11.
  static final String OVERLAY = "--tmp-overlay";

  private BwrapOptions() {}

  /// Returns the options for a request.
  ///
  /// @param view the host's system files that programs may see
  /// @param exposedFiles the folder of files that the sandbox prepares for programs, such as
  ///   `/etc/passwd`
  /// @param files the paths at which bubblewrap can open the files of `request`, in the same order
  /// @param onDisk the folder for `/tmp`, or empty if `/tmp` is in memory
  /// @param extraOptions additional options, which can add files
  /// @param unsupportedOptions the options that don't work on this machine: [#OVERLAY], and any in
  ///   [#OPTIONAL]
  static List<String> of(
      HostView view,
      ExposedFiles exposedFiles,
      SandboxRequest request,
      List<Path> files,
      Optional<Path> onDisk,
      List<String> extraOptions,
      Set<String> unsupportedOptions) {
    List<String> options = new ArrayList<>();
    add(options, "--unshare-user --unshare-ipc --unshare-pid --unshare-net");
    addUnless(unsupportedOptions, options, "--disable-userns");
    add(options, "--unshare-uts --unshare-cgroup --die-with-parent --new-session --cap-drop ALL");
    add(options, "--hostname sandbox --uid " + RunAs.SANDBOX_ID + " --gid " + RunAs.SANDBOX_ID);
    Optional<ImageMounts> image = request.image().map(root -> new ImageMounts(root, request));
    options.addAll(
        image
            .map(mounts -> mounts.rootOptions(!unsupportedOptions.contains(OVERLAY)))
            .orElseGet(() -> hostFiles(view, exposedFiles)));
    request
        .image()
        .filter(ImageRoot::isSystem)
        .ifPresent(root -> {
          options.addAll(hostFiles(view, exposedFiles));
          addSharedFolders(options, view, root::overlaps);
        });
    add(options, "--proc /proc --dev /dev");
    long capacity = TemporaryFiles.capacityBytes(request.limits());
    addTemporary(unsupportedOptions, options, TemporaryFiles.SHARED_MEMORY, capacity);
    onDisk.ifPresentOrElse(
        folder -> options.addAll(List.of("--bind", folder.toString(), "/tmp")),
        () -> addTemporary(unsupportedOptions, options, "/tmp", capacity));
    // Provide `/out` for output files, and the hook that makes Python flush its log output. A
    // container image that has its own mounts or working folder gets neither.
    if (request.image().map(ImageRoot::usesDefaultLayout).orElse(true)) {
      add(options, "--dir /tmp/out --symlink tmp/out /out");
      addReadOnly(options, PythonSite.folder(exposedFiles), PythonSite.SANDBOX_PATH);
    }
    request.software().ifPresent(software -> addEnvironmentMounts(options, software));
    if (image.isPresent()) {
      // Millrace's own scripts need a few host programs, such as `sh`, that the image may lack.
      addReadOnly(options, HostTools.folder(exposedFiles), HostTools.MOUNT_POINT);
      options.addAll(image.get().bindOptions());
    } else {
      // Mount the extra folders that an administrator has configured, except those that overlap
      // the program's software environment.
      addSharedFolders(
          options, view, folder -> request.software().stream().anyMatch(it -> it.overlaps(folder)));
    }
    for (int i = 0; i < files.size(); i++) {
      addReadOnly(options, files.get(i), request.files().get(i).inside());
    }
    for (ReadOnlyFolder folder : request.folders()) {
      addReadOnly(options, folder.host(), folder.inside());
    }
    options.addAll(extraOptions);
    add(options, "--remount-ro /dev --remount-ro /");
    addUnless(unsupportedOptions, options, "--clearenv");
    environment(request).forEach((name, value) -> options.addAll(List.of("--setenv", name, value)));
    String workingFolder = request.image().map(ImageRoot::workingFolder).orElse(ImageFiles.SCRATCH);
    options.addAll(List.of("--chdir", workingFolder));
    add(options, "--seccomp " + FILTER_DESCRIPTOR);
    add(options, "--json-status-fd " + STATUS_DESCRIPTOR);
    return options;
  }

  /// Returns the options that build the root file system from the host's system files, for a
  /// program without a container image.
  private static List<String> hostFiles(HostView view, ExposedFiles exposedFiles) {
    List<String> options = new ArrayList<>(view.options());
    view.installed().exposedPaths().forEach(file -> options.addAll(file.options()));
    addReadOnly(options, exposedFiles.passwd(), "/etc/passwd");
    addReadOnly(options, exposedFiles.group(), "/etc/group");
    addReadOnly(options, exposedFiles.hosts(), "/etc/hosts");
    return options;
  }

  /// Shows the worker's shared folders at their own paths, except for the `hidden` ones.
  private static void addSharedFolders(
      List<String> options, HostView view, Predicate<Path> hidden) {
    view.shared().stream()
        .filter(hidden.negate())
        .forEach(folder -> addReadOnly(options, folder, folder.toString()));
  }

  private static void addReadOnly(List<String> options, Path host, String inside) {
    options.addAll(List.of("--ro-bind", host.toString(), inside));
  }

  /// Mounts a software environment, such as a conda installation. The paths at which it was
  /// originally installed (its *prefixes*) become links to the mount.
  private static void addEnvironmentMounts(List<String> options, EnvironmentFolder software) {
    for (Path prefix : software.prefixes()) {
      options.addAll(List.of("--symlink", EnvironmentFolder.INSIDE, prefix.toString()));
    }
    options.add(software.writable() ? "--bind" : "--ro-bind");
    options.addAll(List.of(software.host().toString(), EnvironmentFolder.INSIDE));
  }

  /// Returns all environment variables for the first command in the sandbox.
  static Map<String, String> environment(SandboxRequest request) {
    if (request.image().isPresent()) {
      return ImageStart.variables(request);
    }
    Map<String, String> environment = new TreeMap<>(SandboxRequest.standardEnvironment());
    environment.putAll(request.environment());
    return environment;
  }

  private static void addTemporary(
      Set<String> unsupportedOptions, List<String> options, String path, long sizeBytes) {
    addUnless(unsupportedOptions, options, "--perms", "1777");
    addUnless(unsupportedOptions, options, "--size", Long.toString(sizeBytes));
    add(options, "--tmpfs " + path);
  }

  /// Adds an option with its arguments, unless the installed bubblewrap doesn't support it.
  private static void addUnless(
      Set<String> unsupportedOptions, List<String> options, String... option) {
    if (!unsupportedOptions.contains(option[0])) {
      options.addAll(List.of(option));
    }
  }

  private static void add(List<String> options, String words) {
    options.addAll(List.of(words.split(" ")));
  }
}
