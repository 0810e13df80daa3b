package dev.millrace.cli.jobs;

import static java.nio.charset.StandardCharsets.UTF_8;

import dev.millrace.base.Digests;
import dev.millrace.base.ErrorCode;
import dev.millrace.base.MillraceException;
import dev.millrace.base.Text;
import dev.millrace.cli.command.ObjectName;
import dev.millrace.cli.command.Parallel;
import dev.millrace.cli.command.Session;
import dev.millrace.cli.command.StoredListing;
import dev.millrace.cli.command.UsageException;
import dev.millrace.cli.files.FolderDownload;
import dev.millrace.cli.files.LocalCopy;
import dev.millrace.cli.files.TransferReport;
import dev.millrace.cli.jobs.WrittenFiles.Written;
import dev.millrace.cli.local.KeyFolder;
import dev.millrace.cli.local.LocalFile;
import dev.millrace.cli.local.LocalNames;
import dev.millrace.cli.local.PathNames;
import dev.millrace.cli.local.SpecialFiles;
import dev.millrace.client.Jobs;
import dev.millrace.model.BucketName;
import dev.millrace.model.EachNames;
import dev.millrace.model.JobId;
import dev.millrace.model.Listed;
import dev.millrace.model.Program;
import java.nio.file.Path;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.function.Predicate;
import java.util.stream.Collectors;

/// A local folder that gets one output for each input.
///
/// The job writes them among the copies of local files, under a prefix that is the same when the
/// command is repeated. So the node knows which outputs are up to date. Then those are downloaded
/// that the folder lacks, and the [WrittenFiles] that are outdated are removed.
final class EachOutputs implements RunOutput {
  private final Path folder;
  private final KeyFolder target;
  private final ObjectName stored;
  private final InputNames inputs;

  /// The name of the input of each output.
  private final Map<String, String> outputs;

  private final boolean files;
  private final boolean prune;
  private boolean someFailed;

  private EachOutputs(
      Path folder,
      ObjectName stored,
      InputNames inputs,
      Map<String, String> outputs,
      boolean files,
      boolean prune) {
    this.folder = folder;
    this.target = new KeyFolder(folder);
    this.stored = stored;
    this.inputs = inputs;
    this.outputs = outputs;
    this.files = files;
    this.prune = prune;
  }

  /// The folder that `-o` names; absent when it is in the store.
  static Optional<Path> localFolder(Optional<String> typed, Session session) {
    if (typed.isEmpty() || typed.get().equals("-")) {
      throw new UsageException(
          "--each writes one file for each input: specify an output folder with -o FOLDER or -o mr://BUCKET/PREFIX/");
    }
    return typed.filter(word -> !word.startsWith(ObjectName.SCHEME)).map(session::path);
  }

  /// Creates the folder, unless an output would be an input.
  ///
  /// @param files whether the program's own answer consists of files
  static EachOutputs open(
      Path folder,
      Program program,
      boolean files,
      boolean prune,
      RunInputs inputs,
      Session session) {
    InputNames names = inputs.names();
    Map<String, String> outputs = names.byOutput(program);
    outputs.keySet().stream()
        .filter(output -> LocalNames.forbidden(folder, output).isEmpty())
        .forEach(output -> inputs.refuseAsOutput(PathNames.parse(folder, output)));
    Path absolute = folder.toAbsolutePath().normalize();
    String job =
        String.join("\0", program.toString(), absolute.toString(), session.home().toString());
    String id = "each-" + Text.hex(Digests.sha256().digest(job.getBytes(UTF_8)));
    ObjectName stored = new ObjectName(BucketName.INPUTS, id + "/");
    return new EachOutputs(folder, stored, names, outputs, files, prune);
  }

  @Override
  public Optional<ObjectName> published() {
    return Optional.of(stored);
  }

  @Override
  public void receive(Jobs jobs, JobId id, Session session) {
    try {
      Published.await(jobs, id);
    } catch (MillraceException e) {
      if (e.code() == ErrorCode.JOB_FAILED) {
        jobFailed();
        download(jobs.progress(id).job().spec().outputKey() + "/", session);
      }
      throw e;
    }
    download(jobs.progress(id).job().spec().outputKey() + "/", session);
  }

  /// Notes that a job has failed. From then on, an output without files may be that of a failed
  /// input, whose earlier files stay.
  void jobFailed() {
    someFailed = true;
  }

  /// @param prefix as the node has it: a gateway puts the account before it
  private void download(String prefix, Session session) {
    Map<Written, Listed> current = current(prefix, session);
    WrittenFiles written = new WrittenFiles(LocalInputs.real(folder), session);
    current.keySet().forEach(written::add);
    removeOutdated(written, current.keySet());
    handleOrphans(written, session);
    written.save(); // first, so that an interrupted download leaves no unknown file
    var names = new LocalNames(folder);
    FolderDownload download = new FolderDownload(session, target);
    try (TransferReport report = TransferReport.ofFailures(session);
        Parallel parallel = new Parallel(session.stop())) {
      current.forEach((file, listed) -> {
        if (!isThere(names, file.path(), listed, session)) {
          download.start(stored.bucket(), listed, file.path(), parallel, report);
        }
      });
      parallel.finish();
    }
  }

  /// The files that the node has for the present inputs, in the order of keys.
  private Map<Written, Listed> current(String prefix, Session session) {
    Map<Written, Listed> current = new LinkedHashMap<>();
    StoredListing listing = StoredListing.all(session.files(), stored.bucket(), prefix);
    while (listing.hasNext()) {
      Listed listed = listing.next().listed().orElseThrow();
      String path = listed.key().value().substring(prefix.length());
      EachNames.outputOf(path, outputs.keySet(), files)
          .map(output ->
              new Written(path, listed.etag(), output, Objects.requireNonNull(outputs.get(output))))
          .ifPresent(file -> current.put(file, listed));
    }
    return current;
  }

  private void removeOutdated(WrittenFiles written, Set<Written> current) {
    Set<String> finished =
        someFailed
            ? current.stream().map(Written::output).collect(Collectors.toSet())
            : outputs.keySet();
    removable(written, file -> finished.contains(file.output()) && !current.contains(file))
        .forEach(written::remove);
  }

  private void handleOrphans(WrittenFiles written, Session session) {
    Set<String> named = new HashSet<>();
    for (Written file :
        removable(written, it -> !outputs.containsKey(it.output()) && inputs.lacks(it.input()))) {
      if (!prune || written.remove(file)) {
        named.add(file.output());
      }
    }
    if (!named.isEmpty()) {
      session.remark(EachNames.orphanNote(named, prune));
    }
  }

  /// An earlier output stays when it is an input of this command.
  private List<Written> removable(WrittenFiles written, Predicate<Written> selected) {
    return written.existing(
        selected.and(file -> !inputs.has(PathNames.slashed(written.place(file)))));
  }

  private boolean isThere(LocalNames names, String path, Listed listed, Session session) {
    if (names.conflict(path).isPresent()) {
      return false; // The download reports it.
    }
    Path file = PathNames.parse(folder, path);
    return SpecialFiles.isFile(file)
        && LocalCopy.sameBytes(LocalFile.at(file), listed, false, session.stop());
  }
}
