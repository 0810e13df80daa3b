package dev.millrace.cli.jobs;

import static java.nio.charset.StandardCharsets.UTF_8;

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
import dev.millrace.cli.local.FileDigest;
import dev.millrace.cli.local.KeyFolder;
import dev.millrace.cli.local.LocalFile;
import dev.millrace.cli.local.PathNames;
import dev.millrace.client.Jobs;
import dev.millrace.model.BucketName;
import dev.millrace.model.EachNames;
import dev.millrace.model.JobId;
import dev.millrace.model.Listed;
import dev.millrace.model.Program;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashSet;
import java.util.Optional;
import java.util.Set;

/// A local folder that gets one output for each input.
///
/// The job writes them among the copies of local files, under a prefix that is the same when the
/// command is repeated. So the node knows which outputs are up to date. Then those are downloaded
/// that the folder lacks.
final class EachOutputs implements RunOutput {
  private final Path folder;
  private final KeyFolder target;
  private final ObjectName stored;
  private final Set<String> outputs;
  private final boolean files;

  private EachOutputs(Path folder, ObjectName stored, Set<String> outputs, boolean files) {
    this.folder = folder;
    this.target = new KeyFolder(folder);
    this.stored = stored;
    this.outputs = outputs;
    this.files = files;
  }

  /// The folder that `-o` names; absent when it is in the store.
  static Optional<Path> localFolder(Optional<String> typed, Session session) {
    if (typed.isEmpty() || typed.get().equals("-")) {
      throw new UsageException(
          "--each writes one file for each input: name a folder for them with -o FOLDER or -o"
              + " mr://BUCKET/PREFIX/");
    }
    return typed.filter(word -> !word.startsWith(ObjectName.SCHEME)).map(session::path);
  }

  /// Creates the folder, unless an output would be an input.
  ///
  /// @param files whether the program's own answer consists of files
  static EachOutputs open(
      Path folder, Program program, boolean files, RunInputs inputs, Session session) {
    Set<String> outputs = new HashSet<>();
    for (String label : inputs.allLabels()) {
      String output = EachNames.output(program, label);
      inputs.refuseAsOutput(PathNames.parse(folder, output));
      outputs.add(output);
    }
    Path absolute = folder.toAbsolutePath().normalize();
    String job =
        String.join("\0", program.toString(), absolute.toString(), session.home().toString());
    String id = "each-" + Text.hex(FileDigest.digest("SHA-256").digest(job.getBytes(UTF_8)));
    ObjectName stored = new ObjectName(BucketName.INPUTS, id + "/");
    return new EachOutputs(folder, stored, outputs, files);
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
        download(jobs.progress(id).job().spec().outputKey() + "/", session);
      }
      throw e;
    }
    download(jobs.progress(id).job().spec().outputKey() + "/", session);
  }

  /// @param prefix as the node has it: a gateway puts the account before it
  private void download(String prefix, Session session) {
    FolderDownload download = new FolderDownload(session, target);
    StoredListing listing = StoredListing.all(session.millrace().files(), stored.bucket(), prefix);
    try (TransferReport report = TransferReport.ofFailures(session);
        Parallel parallel = new Parallel(session.stop())) {
      while (listing.hasNext()) {
        Listed listed = listing.next().listed().orElseThrow();
        String path = listed.key().value().substring(prefix.length());
        if (EachNames.outputOf(path, outputs, files).isPresent()
            && !isThere(path, listed, session)) {
          download.start(stored.bucket(), listed, path, parallel, report);
        }
      }
      parallel.finish();
    }
  }

  private boolean isThere(String path, Listed listed, Session session) {
    Path file = PathNames.parse(folder, path);
    return Files.isRegularFile(file)
        && LocalCopy.sameBytes(LocalFile.at(file), listed, false, session.stop());
  }

  @Override
  public void close() {}
}
