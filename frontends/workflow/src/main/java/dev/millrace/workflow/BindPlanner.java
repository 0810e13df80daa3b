package dev.millrace.workflow;

import dev.millrace.base.ErrorCode;
import dev.millrace.base.MillraceException;
import dev.millrace.local.LocalErrors;
import dev.millrace.model.BucketName;
import dev.millrace.model.ObjectKey;
import dev.millrace.model.ObjectRef;
import dev.millrace.model.Step;
import dev.millrace.mount.Entry;
import dev.millrace.workflow.ContainerRequest.Volume;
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

/// Translates the local paths that a workflow step's container needs into stored files.
/// Thread-safe.
///
/// `millrace workflow` mounts a stored folder on this PC (*the mount*), and runs a workflow engine
/// in it: Nextflow, Snakemake or cwltool. The engine asks for containers with *volumes*, each of
/// which shows a local source path at a target path, as `docker run -v` does. But the step runs on
/// the server, so each volume must become a *bind*, which shows a stored file or folder instead.
///
/// A source inside the mount is already stored, and is bound directly. A source outside the mount
/// is uploaded if it is read-only. If it is writable, it is refused, because the step's changes
/// would never reach this PC. There are three exceptions, for volumes that are writable only
/// because their engine never marks them otherwise:
///
/// - An empty folder at `/tmp` or `/var/tmp` becomes the step's own temporary space.
///
/// - Snakemake's binds of its own code and source cache become read-only.
///
/// - Nextflow binds the common ancestor of all paths that a task uses, which may be a whole home
///   directory. That is replaced by the mount, the task's input files and its `bin` folders.
final class BindPlanner {
  /// What to mount in a step's container.
  ///
  /// @param temporaryDirectories the paths of empty, writable folders whose contents are discarded
  record Plan(List<Step.Bind> binds, List<String> temporaryDirectories) {}

  private static final Set<String> TEMPORARY = Set.of("/tmp", "/var/tmp");
  private static final String SNAKEMAKE_CODE = "/mnt/snakemake";

  // Limits on how much `likelyInputs` lists. An input can be a folder with many files.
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

  /// Plans the binds for all volumes of a container. If a path is requested both as a bind and as a
  /// temporary folder, the bind wins.
  Plan plan(ContainerRequest request) {
    Map<String, Step.Bind> binds = new TreeMap<>();
    Set<String> temporary = new TreeSet<>(request.temporaryDirectories);
    for (Volume given : request.volumes) {
      // Follow symbolic links first, to see whether the source really lies inside the mount.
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

  /// Returns stored files that a Nextflow task reads, so that the server can run the step on a
  /// machine that holds them. The server can't find these files itself, because they are behind
  /// symbolic links and not on the command line.
  List<ObjectRef> likelyInputs(ContainerRequest request, Step step) {
    return nextflow.of(request).stream()
        .flatMap(task -> task.inputs().stream())
        .limit(MAX_EXAMINED_INPUTS)
        .map(folder::resolve)
        .filter(folder::contains)
        .flatMap(input -> folder.filesAt(input).stream().limit(MAX_FILES_PER_INPUT))
        .map(folder::key)
        .filter(key -> step.mayRead(folder.bucket(), key))
        .map(key -> ObjectRef.current(folder.bucket(), new ObjectKey(key)))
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
    return new Volume(volume.source(), volume.target(), /* writable= */ false, volume.required());
  }

  /// Replaces a Nextflow task's volume by smaller volumes for the paths in it that the task uses.
  /// Returns an empty list for any other container.
  private List<Volume> nextflowParts(Volume volume, ContainerRequest request) {
    Optional<Path> task =
        Optional.ofNullable(request.variables.get(NextflowTasks.FOLDER_VARIABLE))
            .map(Path::of)
            .filter(folder::contains);
    if (task.isEmpty()) {
      return List.of();
    }
    // Nextflow links each input into the task's folder. The task needs both the link's target and
    // the real path. These differ if the target itself leads through further links.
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
                /* writable= */ volume.writable() && path.equals(folder.root()),
                /* required= */ true))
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
                  folder.resolve(path),
                  volume.target() + "/" + path.getFileName(),
                  /* writable= */ false,
                  /* required= */ true))
          .map(this::bind)
          .toList();
    } catch (IOException e) {
      throw LocalErrors.reading(volume.source(), e);
    }
  }

  /// Turns one volume into a bind. A source inside the mount maps to its stored key. If that source
  /// doesn't exist and isn't `required`, the step sees an empty folder. A read-only source outside
  /// the mount is uploaded. Anything else is refused.
  ///
  /// @param volume a volume whose source path contains no symbolic links
  private Step.Bind bind(Volume volume) {
    Path source = volume.source();
    // The file type, or empty if the source doesn't exist.
    Optional<Entry.Kind> kind = folder.kind(source);
    if (folder.contains(source) && (kind.isPresent() || !volume.required())) {
      String key = folder.key(source);
      // A trailing slash marks a key as a folder. The mount's own key is already in that form.
      boolean needsNoSlash =
          source.equals(folder.root()) || kind.equals(Optional.of(Entry.Kind.FILE));
      return new Step.Bind(
          volume.target(), folder.bucket(), needsNoSlash ? key : key + "/", volume.writable());
    }
    // Report a missing source. One that is optional and writable would have been created as an
    // empty folder, so its real problem is its location, which the next check reports.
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
    return new Step.Bind(
        volume.target(), BucketName.INPUTS, uploads.upload(source), /* writable= */ false);
  }

  private static MillraceException refusal(Path source, String reason) {
    return MillraceException.invalid("bind " + WorkflowFolder.shown(source) + ": " + reason);
  }
}
