package dev.millrace.workflow.runner;

import static java.nio.charset.StandardCharsets.UTF_8;

import dev.millrace.base.ErrorCode;
import dev.millrace.base.Failures;
import dev.millrace.base.MillraceException;
import dev.millrace.base.Text;
import dev.millrace.client.Files;
import dev.millrace.client.inbox.InputFiles;
import dev.millrace.model.ByteRange;
import dev.millrace.model.KeyScope;
import dev.millrace.model.ListRequest;
import dev.millrace.model.Listed;
import dev.millrace.model.ObjectKey;
import dev.millrace.model.ObjectRef;
import dev.millrace.model.Sha256;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/// Keeps a run's `input/` equal to its source folder, without touching a file that anyone else has
/// written there.
///
/// Before it copies a file, the runner enters a hash of the file's path and ETag into a *manifest*
/// in the run's folder. It deletes or replaces only files that match such an entry. Any other file
/// is *foreign*: an index that the pipeline has built, or a copy that it has changed or renamed.
///
/// Nobody knows what a foreign file was made from, so it is trusted only beside the very copies
/// that the earlier attempt had. For example, suppose that the pipeline wrote `a.trimmed.fq`, and
/// `a.fq` has since been renamed to `b.fq`. Going on would count that sample twice, and deleting
/// the file could lose a result, so the update is refused.
///
/// @param run the folder in which the engine starts
record InputCopies(Files files, KeyScope run) {
  /// The manifest is outside `input/`, so that it survives a cleanup. It has [#HEADER] and then one
  /// hash per line, and holds no names, because it outlives an erasure of the input.
  private static final String MANIFEST = ".input-copies";

  private static final String HEADER = "millrace input copies 1";

  /// Leaves room for the entries of several interrupted updates.
  private static final long MAX_MANIFEST_BYTES = 500L * InputFiles.MAX_FILES;

  /// Brings the copies up to date, and can be repeated after a crash. It leaves the unchanged ones
  /// alone, because an engine repeats the steps whose inputs have a new modification time. Fails
  /// with PRECONDITION_FAILED, having changed nothing, if there is a foreign file that can't be
  /// trusted.
  ///
  /// @param heartbeat is called regularly, and may throw to stop the update
  void update(InputFiles input, Runnable heartbeat) {
    var target = new KeyScope(run.bucket(), run.path() + RunInput.FOLDER.path());
    Set<String> recorded = readManifest();
    Set<String> wanted =
        input.files().stream().map(it -> entry(input.folder(), it)).collect(Collectors.toSet());
    Set<String> missing = new HashSet<>(wanted);
    List<Listed> stale = new ArrayList<>();
    Optional<Listed> foreign = Optional.empty();
    for (Listed file : (Iterable<Listed>) list(target)::iterator) {
      String entry = entry(target, file);
      if (wanted.contains(entry)) {
        missing.remove(entry);
      } else if (recorded.contains(entry)) {
        stale.add(file);
      } else if (foreign.isEmpty()) {
        foreign = Optional.of(file);
      }
    }
    if (missing.isEmpty() && recorded.equals(wanted)) {
      return;
    }
    if (foreign.isPresent()) {
      throw new MillraceException(
          ErrorCode.PRECONDITION_FAILED,
          "'%s' isn't one of the runner's copies, and the input has changed since the last attempt, so it could be outdated or counted twice: store the marker again for a new run, or move the pipeline's files out of input/ and resume"
              .formatted(Text.printable(pathIn(run, foreign.get()))));
    }
    Set<String> both = new HashSet<>(recorded);
    both.addAll(wanted);
    writeManifest(both);
    // A copy that replaces a file gets the present time, so the engine notices the change. After a
    // deletion in a bucket without versions, it wouldn't.
    Set<String> paths = input.files().stream().map(input::pathOf).collect(Collectors.toSet());
    stale.removeIf(it -> paths.contains(pathIn(target, it)));
    for (Listed file : stale) {
      heartbeat.run();
      files.delete(run.bucket(), file.key(), Optional.of(file.version()));
    }
    input
        .filter(it -> missing.contains(entry(input.folder(), it)))
        .copyTo(files, target, heartbeat);
    if (!both.equals(wanted)) {
      writeManifest(wanted);
    }
  }

  private Stream<Listed> list(KeyScope folder) {
    return ListRequest.all(folder.bucket(), folder.path())
        .pages(files::list)
        .flatMap(page -> page.entries().stream())
        .filter(it -> !it.folderMarker());
  }

  private static String pathIn(KeyScope folder, Listed file) {
    return file.key().value().substring(folder.path().length());
  }

  private static String entry(KeyScope folder, Listed file) {
    return Sha256.of((pathIn(folder, file) + "\0" + file.etag()).getBytes(UTF_8)).toString();
  }

  /// A manifest that is missing or unreadable proves nothing, and so counts as empty.
  private Set<String> readManifest() {
    var text = new ByteArrayOutputStream();
    Failures.emptyOn(
            ErrorCode.NO_SUCH_KEY, () -> files.stat(ObjectRef.current(run.bucket(), manifest())))
        .filter(file -> file.sizeBytes() <= MAX_MANIFEST_BYTES)
        .ifPresent(file -> files.get(file.ref(), ByteRange.whole(), text));
    Set<String> lines = text.toString(UTF_8).lines().collect(Collectors.toCollection(HashSet::new));
    return lines.remove(HEADER) ? lines : Set.of();
  }

  private void writeManifest(Set<String> entries) {
    String text = HEADER + "\n" + String.join("\n", entries) + "\n";
    files.put(
        Files.PutRequest.of(run.bucket(), manifest()),
        new ByteArrayInputStream(text.getBytes(UTF_8)));
  }

  private ObjectKey manifest() {
    return new ObjectKey(run.path() + MANIFEST);
  }
}
