package dev.millrace.cli.analysis;

import dev.millrace.analysis.report.Findings;
import dev.millrace.analysis.report.Report;
import dev.millrace.analysis.report.ScriptReport;
import dev.millrace.analysis.run.Analyses;
import dev.millrace.analysis.run.StoredSource;
import dev.millrace.analysis.template.Template;
import dev.millrace.base.Bytes;
import dev.millrace.base.ErrorCode;
import dev.millrace.base.MillraceException;
import dev.millrace.base.Text;
import dev.millrace.cli.command.ObjectName;
import dev.millrace.cli.command.Session;
import dev.millrace.cli.command.ValueParser;
import dev.millrace.client.Millrace;
import dev.millrace.client.operation.AnalysisOperations.Input;
import dev.millrace.local.AtomicFile;
import dev.millrace.local.DataFolderGuard;
import dev.millrace.local.LocalErrors;
import dev.millrace.local.LocalNames;
import dev.millrace.local.SpecialFiles;
import dev.millrace.model.BucketName;
import dev.millrace.model.ByteRange;
import dev.millrace.model.JobId;
import dev.millrace.model.ObjectKey;
import dev.millrace.model.VolunteerUse;
import dev.millrace.tables.Source;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.IntFunction;

/// The output folder of `millrace analyse`, either local or in the store. Each recording's results
/// go into a subfolder named after the recording.
sealed interface AnalysisFolder {
  /// Starts the job that analyses a recording.
  ///
  /// @param name the recording's name, which is also the name of its subfolder
  /// @param inputs the recording's files
  /// @param volunteers whether the job may run on PCs that contribute spare CPU time
  JobId start(String name, List<Input> inputs, Template template, VolunteerUse volunteers);

  /// Collects the results of a successful job into the recording's folder, and returns its report.
  Report collectResults(String name, JobId job);

  /// Writes a file beside the folders of the recordings.
  void put(String name, byte[] content);

  /// Returns the file with this path relative to the output folder, if it exists.
  Optional<Source> find(String name);

  /// Parses the value of the `-o` option: a folder in the store if it starts with `mr://`, and a
  /// local folder otherwise.
  static AnalysisFolder of(String typed, Session session) {
    if (!typed.startsWith(ObjectName.SCHEME)) {
      Path folder = session.path(typed).toAbsolutePath().normalize();
      DataFolderGuard.requireOutside(folder);
      if (Files.exists(folder) && !Files.isDirectory(folder)) {
        throw ValueParser.invalidValue(
            "-o", typed, "a file with this name already exists: specify a folder");
      }
      return new Local(session, folder);
    }
    ObjectName name = ObjectName.parse(typed);
    return new Stored(session.millrace(), name.bucket(), name.asFolder().path());
  }

  /// A folder in the store. The jobs publish their results directly to it.
  record Stored(Millrace millrace, BucketName bucket, String prefix) implements AnalysisFolder {
    @Override
    public JobId start(
        String name, List<Input> inputs, Template template, VolunteerUse volunteers) {
      return new Analyses(millrace, volunteers)
          .start(bucket, prefix + name, inputs, template)
          .job();
    }

    @Override
    public Report collectResults(String name, JobId job) {
      return Analyses.report(millrace.files(), bucket, prefix + name);
    }

    @Override
    public void put(String name, byte[] content) {
      var request = dev.millrace.client.Files.PutRequest.of(bucket, new ObjectKey(prefix + name));
      // Another version with the same content would only use up the quota.
      if (find(name).filter(stored -> hasContent(stored, content)).isEmpty()) {
        millrace.files().put(request, new ByteArrayInputStream(content));
      }
    }

    private static boolean hasContent(Source file, byte[] content) {
      byte[] stored = new byte[content.length];
      return file.sizeBytes() == content.length
          && file.read(0, stored, 0, stored.length) == stored.length
          && Arrays.equals(stored, content);
    }

    @Override
    public Optional<Source> find(String name) {
      return StoredSource.listWithPrefix(millrace.files(), bucket, prefix + name).stream()
          .filter(file -> file.ref().key().value().equals(prefix + name))
          .findAny()
          .map(Source.class::cast);
    }
  }

  /// A local folder, to which the jobs' results are downloaded.
  record Local(Session session, Path folder) implements AnalysisFolder {
    /// Output files that not every result has. Leftovers from an earlier result are removed.
    private static final List<String> OPTIONAL_FILES =
        List.of(
            "cleaned.csv",
            "changes.csv",
            "windows.csv",
            "gaps.csv",
            "grid.csv",
            "episodes.csv",
            "news2.csv",
            "beats.csv",
            "variability.csv",
            "annotations.csv");

    /// The kinds of output file of which a result can have any number: charts and pictures. Each
    /// function returns the name of the file with a given index, starting at 0.
    private static final List<IntFunction<String>> NUMBERED_FILES =
        List.of(Findings::chartFile, ScriptReport::pictureFile);

    @Override
    public JobId start(
        String name, List<Input> inputs, Template template, VolunteerUse volunteers) {
      requireNoNameConflict(name);
      if (!folder.resolve(name).normalize().startsWith(folder)
          || folder.resolve(name).normalize().equals(folder)) {
        throw new MillraceException(
            ErrorCode.INVALID_KEY,
            Text.printable(name) + ": its result would be outside the folder: rename it");
      }
      // Without a bucket and path, the job stores its files in the system bucket `.results`, under
      // the job id. `collectResults` downloads them from there.
      return session
          .jobs()
          .submit(
              Analyses.job(
                  inputs,
                  template,
                  /* bucket= */ Optional.empty(),
                  /* path= */ Optional.empty(),
                  volunteers))
          .job()
          .id();
    }

    @Override
    public Report collectResults(String name, JobId job) {
      var files = session.files();
      requireNoNameConflict(name);
      Path target = folder.resolve(name);
      Set<String> received = new HashSet<>();
      boolean hadEarlierResult = Files.exists(target.resolve(Report.FILE));
      Optional<Bytes> earlierReport = read(target.resolve(Report.FILE));
      for (StoredSource file : StoredSource.listWithPrefix(files, BucketName.RESULTS, job + "/")) {
        String path = file.ref().key().value().substring((job + "/").length());
        failIfPresent(path, LocalNames.forbiddenReason(target, path));
        received.add(path);
        write(target.resolve(path), out -> files.get(file.ref(), ByteRange.whole(), out));
      }
      // Remove the earlier result's files that the new result didn't overwrite.
      if (hadEarlierResult) {
        if (!earlierReport.equals(read(target.resolve(Report.FILE)))) {
          session.printNotice(Text.printable(target.toString()) + ": replaced an existing result");
        }
        OPTIONAL_FILES.stream()
            .filter(path -> !received.contains(path))
            .forEach(path -> remove(target.resolve(path)));
        for (IntFunction<String> file : NUMBERED_FILES) {
          for (int i = 0; Files.exists(target.resolve(file.apply(i))); i++) {
            if (!received.contains(file.apply(i))) {
              remove(target.resolve(file.apply(i)));
            }
          }
        }
      }
      return Analyses.report(files, BucketName.RESULTS, job.toString());
    }

    @Override
    public void put(String name, byte[] content) {
      write(folder.resolve(name), out -> out.write(content));
    }

    @Override
    public Optional<Source> find(String name) {
      return Optional.of(folder.resolve(name)).filter(SpecialFiles::isFile).map(LocalSource::of);
    }

    private void requireNoNameConflict(String name) {
      failIfPresent(name, new LocalNames(folder).conflict(name));
    }

    private static void failIfPresent(String name, Optional<String> problem) {
      if (problem.isPresent()) {
        throw new MillraceException(
            ErrorCode.INVALID_KEY,
            "%s: %s: rename the recording, or store the results with -o mr://BUCKET/FOLDER/"
                .formatted(Text.printable(name), problem.get()));
      }
    }

    private interface Content {
      void writeTo(OutputStream out) throws IOException;
    }

    private static void write(Path path, Content content) {
      try {
        // `resolveSibling("")` is the parent folder.
        Files.createDirectories(path.resolveSibling(""));
        try (AtomicFile file = AtomicFile.create(path)) {
          content.writeTo(file.stream());
          file.commit(/* durable= */ false);
        }
      } catch (IOException e) {
        throw LocalErrors.writing(path, e);
      }
    }

    private static Optional<Bytes> read(Path path) {
      try {
        return Optional.of(Bytes.copyOf(Files.readAllBytes(path)));
      } catch (IOException _) {
        return Optional.empty();
      }
    }

    private static void remove(Path path) {
      try {
        Files.deleteIfExists(path);
      } catch (IOException e) {
        throw LocalErrors.writing(path, e);
      }
    }
  }
}
