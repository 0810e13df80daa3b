package dev.millrace.cli.analysis;

import dev.millrace.analysis.report.Findings;
import dev.millrace.analysis.report.Report;
import dev.millrace.analysis.report.ResultFiles;
import dev.millrace.analysis.report.ScriptReport;
import dev.millrace.analysis.run.Analyses;
import dev.millrace.analysis.run.Recordings;
import dev.millrace.analysis.run.StoredSource;
import dev.millrace.analysis.template.Template;
import dev.millrace.base.Bytes;
import dev.millrace.base.ErrorCode;
import dev.millrace.base.MillraceException;
import dev.millrace.base.Text;
import dev.millrace.cli.command.ObjectName;
import dev.millrace.cli.command.Session;
import dev.millrace.cli.command.ValueParser;
import dev.millrace.cli.jobs.WrittenFiles;
import dev.millrace.cli.jobs.WrittenFiles.Written;
import dev.millrace.client.Millrace;
import dev.millrace.client.operation.AnalysisOperations.Input;
import dev.millrace.client.operation.PreviewOperations;
import dev.millrace.local.AtomicFile;
import dev.millrace.local.DataFolderGuard;
import dev.millrace.local.LocalErrors;
import dev.millrace.local.LocalFile;
import dev.millrace.local.LocalNames;
import dev.millrace.local.SpecialFiles;
import dev.millrace.model.BucketName;
import dev.millrace.model.ByteRange;
import dev.millrace.model.JobId;
import dev.millrace.model.Listed;
import dev.millrace.model.ObjectKey;
import dev.millrace.model.VolunteerUse;
import dev.millrace.sync.LocalFileComparison;
import dev.millrace.sync.StoredListing;
import dev.millrace.tables.Source;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.IntFunction;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// The output folder of `millrace analyse`, either local or in the store. Each recording's results
/// go into a subfolder named after the recording.
sealed interface AnalysisFolder extends AutoCloseable {
  /// Starts the job that analyses a recording.
  ///
  /// @param name the recording's name, which is also the name of its subfolder
  /// @param inputs the recording's files
  /// @param volunteers whether the job may run on PCs that contribute spare CPU time
  /// @throws MillraceException PRECONDITION_FAILED if the subfolder holds something else
  JobId start(String name, List<Input> inputs, Template template, VolunteerUse volunteers);

  /// Collects the results of a successful job into the recording's folder, and returns its report.
  ///
  /// @throws MillraceException PRECONDITION_FAILED if the subfolder holds something else
  Report collectResults(Recordings.Found recording, JobId job);

  /// Returns the subfolders that have a `report.json`, at any depth. Each is mapped to the full
  /// path of the recording's main file, or to an empty string if that isn't known.
  SortedMap<String, String> subfoldersWithReports();

  /// Saves what the folder needs to recognize these results later.
  @Override
  default void close() {}

  /// Writes a file beside the folders of the recordings.
  void put(String name, byte[] content);

  /// Returns the file with this path relative to the output folder, if it exists.
  Optional<Source> find(String name);

  /// Parses the value of the `-o` option: a folder in the store if it starts with `mr://`, and a
  /// local folder otherwise.
  ///
  /// @param replace whether a result may replace anything, not only a result of the same recording
  static AnalysisFolder of(String typed, boolean replace, Session session) {
    if (!typed.startsWith(ObjectName.SCHEME)) {
      Path folder = session.path(typed).toAbsolutePath().normalize();
      DataFolderGuard.requireOutside(folder);
      if (Files.exists(folder) && !Files.isDirectory(folder)) {
        throw ValueParser.invalidValue(
            "-o", typed, "a file with this name already exists: specify a folder");
      }
      return new Local(session, folder, WrittenFiles.ofAnalyses(folder, session), replace);
    }
    ObjectName name = ObjectName.parse(typed);
    return new Stored(
        session.millrace(),
        name.bucket(),
        name.asFolder().path(),
        replace ? session.call(PreviewOperations.CUTOFF).sequence() : Optional.empty());
  }

  /// A folder in the store. The jobs publish their results directly to it.
  ///
  /// @param cutoff present if the results may replace any file that was saved before this moment
  record Stored(Millrace millrace, BucketName bucket, String prefix, Optional<Long> cutoff)
      implements AnalysisFolder {
    @Override
    public JobId start(
        String name, List<Input> inputs, Template template, VolunteerUse volunteers) {
      return new Analyses(millrace, volunteers)
          .start(bucket, prefix + name, inputs, template, cutoff)
          .job();
    }

    @Override
    public Report collectResults(Recordings.Found recording, JobId job) {
      return Analyses.report(millrace.files(), bucket, prefix + recording.name());
    }

    @Override
    public SortedMap<String, String> subfoldersWithReports() {
      Map<String, String> sources = new HashMap<>();
      for (var analysis : new Analyses(millrace, VolunteerUse.NONE).list(bucket + "/" + prefix)) {
        Input main = analysis.inputs().getFirst();
        sources.put(analysis.path().value(), main.bucket() + "/" + main.key());
      }
      SortedMap<String, String> found = new TreeMap<>();
      for (StoredSource file : StoredSource.listWithPrefix(millrace.files(), bucket, prefix)) {
        String key = file.ref().key().value();
        if (key.substring(prefix.length()).endsWith("/" + Report.FILE)) {
          String path = key.substring(0, key.lastIndexOf('/'));
          found.put(path.substring(prefix.length()), sources.getOrDefault(path, ""));
        }
      }
      return found;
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
  record Local(Session session, Path folder, WrittenFiles written, boolean replace)
      implements AnalysisFolder {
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
    public Report collectResults(Recordings.Found recording, JobId job) {
      var files = session.files();
      String name = recording.name();
      requireNoNameConflict(name);
      Path target = folder.resolve(name);
      Map<String, Listed> received = new LinkedHashMap<>();
      StoredListing listing = StoredListing.all(files, BucketName.RESULTS, job + "/");
      while (listing.hasNext()) {
        Listed file = listing.next().listed().orElseThrow();
        String path = file.key().value().substring((job + "/").length());
        failIfPresent(path, LocalNames.forbiddenReason(target, path));
        received.put(path, file);
      }
      Optional<Bytes> earlierReport = read(target.resolve(Report.FILE));
      List<String> leftovers =
          earlierReport.isEmpty()
              ? List.of()
              : optionalFiles(target).filter(path -> !received.containsKey(path)).toList();
      if (!replace) {
        for (String path : Stream.concat(received.keySet().stream(), leftovers.stream()).toList()) {
          if (written.isTaken(name + "/" + path, recording.place())
              && !isCopyOf(target.resolve(path), received.get(path))) {
            throw WrittenFiles.keptError(target.resolve(path));
          }
        }
      }
      received.forEach((path, file) -> {
        write(
            target.resolve(path),
            out -> files.get(file.in(BucketName.RESULTS), ByteRange.whole(), out));
        written.add(new Written(name + "/" + path, file.etag(), name, recording.place()));
      });
      leftovers.forEach(path -> remove(target.resolve(path)));
      if (earlierReport.isPresent() && !earlierReport.equals(read(target.resolve(Report.FILE)))) {
        session.printNotice(Text.printable(target.toString()) + ": replaced an existing result");
      }
      return Analyses.report(files, BucketName.RESULTS, job.toString());
    }

    /// The files that an earlier result in `target` may have although the new one doesn't.
    private static Stream<String> optionalFiles(Path target) {
      return Stream.concat(
          ResultFiles.OPTIONAL.stream(),
          NUMBERED_FILES.stream()
              .flatMap(names ->
                  IntStream.iterate(
                          0, i -> Files.exists(target.resolve(names.apply(i))), i -> i + 1)
                      .mapToObj(names)));
    }

    private boolean isCopyOf(Path file, @Nullable Listed result) {
      return result != null
          && SpecialFiles.isFile(file)
          && LocalFileComparison.sameBytes(
              LocalFile.at(file), result, /* byTime= */ false, session.stop());
    }

    @Override
    public SortedMap<String, String> subfoldersWithReports() {
      SortedMap<String, String> found = new TreeMap<>();
      addSubfoldersWithReports(folder, "", found);
      return found;
    }

    private void addSubfoldersWithReports(Path parent, String prefix, Map<String, String> found) {
      session.stop().check();
      if (!Files.isReadable(parent)) {
        return; // The folder doesn't exist yet, or is someone else's, such as lost+found.
      }
      try (Stream<Path> children = Files.list(parent)) {
        for (Path child :
            children.filter(it -> Files.isDirectory(it, LinkOption.NOFOLLOW_LINKS)).toList()) {
          String name = prefix + child.getFileName();
          if (SpecialFiles.isFile(child.resolve(Report.FILE))) {
            found.put(name, written.inputOf(name + "/" + Report.FILE).orElse(""));
          }
          addSubfoldersWithReports(child, name + "/", found);
        }
      } catch (IOException e) {
        throw LocalErrors.reading(parent, e);
      }
    }

    @Override
    public void close() {
      written.save();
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
