package dev.millrace.cli.workflow;

import dev.millrace.base.ErrorCode;
import dev.millrace.base.MillraceException;
import dev.millrace.cli.local.LocalErrors;
import dev.millrace.cli.workflow.ContainerRequest.Volume;
import dev.millrace.model.BucketName;
import dev.millrace.model.ObjectKey;
import dev.millrace.model.ObjectRef;
import dev.millrace.model.Step;
import dev.millrace.mount.Entry;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.Stream;

/// Maps the volumes (bind mounts) that a workflow step's container asks for to stored files. "The
/// mount" is the stored folder in which `millrace workflow` runs the engine. Thread-safe.
///
/// A source inside the mount is bound directly. A read-only source outside it is uploaded. A
/// writable one is refused, because the step's changes would never reach this PC. There are three
/// exceptions, for binds that are writable only because their engine never marks them otherwise:
///
/// - An empty folder at `/tmp` or `/var/tmp` becomes the step's own temporary space.
///
/// - Snakemake's binds of its own code and source cache become read-only.
///
/// - Nextflow binds the common ancestor of all paths that a task uses, which may be a whole home
///   directory. That is replaced by the mount, the task's input files and its `bin` folders.
final class BindPlanner {
  /// The binds of a step.
  record Plan(List<Step.Bind> binds, List<String> temporaryDirectories) {}

  private static final Set<String> TEMPORARY = Set.of("/tmp", "/var/tmp");
  private static final String SNAKEMAKE_CODE = "/mnt/snakemake";
  private static final int MAX_EXAMINED_INPUTS = 16;
  private static final int MAX_FILES_PER_INPUT = 32;

  private final WorkflowFolder folder;
  private final LocalUploads uploads;
  private final NextflowTasks nextflow;

  BindPlanner(WorkflowFolder folder, LocalUploads uploads, NextflowTasks nextflow) {
    this.folder = folder;
    this.uploads = uploads;
    this.nextflow = nextflow;
  }

  Plan plan(ContainerRequest request) {
    Map<String, Step.Bind> binds = new TreeMap<>();
    Set<String> temporary = new TreeSet<>(request.temporaryDirectories);
    for (Volume given : request.volumes) {
      Path source = folder.resolve(given.source());
      Volume volume = new Volume(source, given.target(), given.writable(), given.required());
      if (isTemporary(volume)) {
        temporary.add(volume.target());
      } else if (folder.contains(source)) {
        binds.put(volume.target(), bind(volume));
      } else {
        localBinds(volume, request).forEach(bind -> binds.put(bind.path(), bind));
      }
    }
    temporary.removeAll(binds.keySet());
    temporary.removeAll(TEMPORARY); // Every step has these.
    return new Plan(List.copyOf(binds.values()), List.copyOf(temporary));
  }

  /// The stored files that a Nextflow task reads, for choosing its machine. The server can't find
  /// them, because they are behind symbolic links and not on the command line.
  List<ObjectRef> likelyInputs(ContainerRequest request, Step step) {
    return nextflow.of(request).stream()
        .flatMap(task -> task.inputs().stream())
        .limit(MAX_EXAMINED_INPUTS)
        .map(folder::resolve)
        .filter(folder::contains)
        .flatMap(input -> folder.filesAt(input).stream().limit(MAX_FILES_PER_INPUT))
        .map(folder::key)
        .filter(key -> step.mayRead(folder.stored().bucket(), key))
        .map(key -> ObjectRef.current(folder.stored().bucket(), new ObjectKey(key)))
        .toList();
  }

  /// Whether a volume only provides temporary space: an empty, writable folder at `/tmp` or
  /// `/var/tmp`, whose source is either outside the mount or in cwltool's working folder.
  private boolean isTemporary(Volume volume) {
    Path source = volume.source();
    if (!TEMPORARY.contains(volume.target()) || !volume.writable()) {
      return false;
    }
    return (!folder.contains(source)
            || folder.relativePath(source).startsWith(EngineSetup.CWL_FOLDER))
        && folder.isEmptyFolder(source);
  }

  /// Returns the binds for a volume whose source is outside the mount, with the exceptions for
  /// Nextflow and Snakemake that the class comment lists.
  private List<Step.Bind> localBinds(Volume volume, ContainerRequest request) {
    List<Volume> needed = nextflowParts(volume, request);
    if (!needed.isEmpty()) {
      return needed.stream().map(this::bind).toList();
    }
    if (volume.target().startsWith(SNAKEMAKE_CODE)) {
      return snakemakeCode(volume);
    }
    return List.of(
        bind(volume.target().contains("/snakemake/source-cache") ? readOnly(volume) : volume));
  }

  private static Volume readOnly(Volume volume) {
    return new Volume(volume.source(), volume.target(), false, volume.required());
  }

  /// The parts of a local folder that a Nextflow task uses. Empty for any other container.
  private List<Volume> nextflowParts(Volume volume, ContainerRequest request) {
    Optional<Path> task =
        Optional.ofNullable(request.variables.get(NextflowTasks.FOLDER_VARIABLE))
            .map(Path::of)
            .filter(folder::contains);
    if (task.isEmpty()) {
      return List.of();
    }
    // Nextflow links each input into the task's folder. The task needs both the path that a link
    // names and the real path, which differ if the first leads through further links.
    List<Path> used = new ArrayList<>(List.of(folder.root()));
    for (Path link : folder.linksIn(task.get())) {
      used.add(link.resolveSibling(folder.linkTarget(link)).normalize());
      used.add(folder.resolve(link));
    }
    nextflow.taskIn(task.get()).ifPresent(found -> used.addAll(found.binFolders()));
    // Keep the existing paths that the requested volume covers. Paths inside the mount need no bind
    // of their own, because the whole mount is bound. Only the mount can be writable.
    return used.stream()
        .distinct()
        .filter(path -> path.startsWith(volume.target()))
        .filter(path -> path.equals(folder.root()) || !folder.contains(path))
        .map(path ->
            new Volume(
                folder.resolve(path),
                path.toString(),
                volume.writable() && path.equals(folder.root()),
                true))
        .filter(part -> folder.kind(part.source()).isPresent())
        .toList();
  }

  /// Binds the Python packages for a Snakemake `script:` rule. Snakemake asks for whole folders of
  /// installed packages. If such a folder is too large to upload, only Snakemake's own packages in
  /// it are bound.
  private List<Step.Bind> snakemakeCode(Volume volume) {
    try {
      return List.of(bind(readOnly(volume)));
    } catch (MillraceException e) {
      if (e.code() != ErrorCode.TOO_LARGE) {
        throw e;
      }
    }
    try (Stream<Path> packages = Files.list(volume.source())) {
      return packages
          .filter(path -> String.valueOf(path.getFileName()).startsWith("snakemake"))
          .map(path ->
              new Volume(
                  folder.resolve(path), volume.target() + "/" + path.getFileName(), false, true))
          .map(this::bind)
          .toList();
    } catch (IOException e) {
      throw LocalErrors.reading(volume.source(), e);
    }
  }

  /// Turns one volume into a bind. A source inside the mount maps to its stored key, and if it is
  /// missing but not required, to an empty folder. A read-only source outside the mount is
  /// uploaded. Anything else is refused.
  ///
  /// @param volume a volume whose source path contains no symbolic links
  private Step.Bind bind(Volume volume) {
    Path source = volume.source();
    Optional<Entry.Kind> kind = folder.kind(source);
    if (folder.contains(source) && (kind.isPresent() || !volume.required())) {
      String key = folder.key(source);
      // A trailing slash marks a key as a folder. The mount's own key is already in that form.
      boolean needsNoSlash =
          source.equals(folder.root()) || kind.equals(Optional.of(Entry.Kind.FILE));
      return new Step.Bind(
          volume.target(),
          folder.stored().bucket(),
          needsNoSlash ? key : key + "/",
          volume.writable());
    }
    if (kind.isEmpty() && (volume.required() || !volume.writable())) {
      throw refusal(source, "there is no such file or folder: check the path");
    }
    if (volume.writable()) {
      throw refusal(
          source,
          "it is writable, but outside the workflow's folder, so the step's changes would be lost: use a path inside %s, or make the bind read-only"
              .formatted(WorkflowFolder.shown(folder.root())));
    }
    if (kind.equals(Optional.of(Entry.Kind.PIPE))) {
      throw refusal(source, "a step can't reach this PC's sockets, pipes or devices: remove it");
    }
    if (folder.root().startsWith(source)) {
      throw refusal(source, "it contains the workflow's folder: bind only the parts that it needs");
    }
    return new Step.Bind(volume.target(), BucketName.INPUTS, uploads.upload(source), false);
  }

  private static MillraceException refusal(Path source, String reason) {
    return MillraceException.invalid("bind " + WorkflowFolder.shown(source) + ": " + reason);
  }
}
