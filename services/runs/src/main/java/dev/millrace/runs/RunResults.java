package dev.millrace.runs;

import static java.util.stream.Collectors.counting;
import static java.util.stream.Collectors.groupingBy;

import dev.millrace.client.access.Caller;
import dev.millrace.client.access.Right;
import dev.millrace.client.operation.WorkflowOperations.OfFile;
import dev.millrace.client.operation.WorkflowOperations.Origin;
import dev.millrace.client.operation.WorkflowOperations.Result;
import dev.millrace.client.operation.WorkflowOperations.ResultFilter;
import dev.millrace.client.operation.WorkflowOperations.Results;
import dev.millrace.client.operation.WorkflowReportOperations;
import dev.millrace.model.BucketName;
import dev.millrace.model.Job;
import dev.millrace.model.KeyPaths;
import dev.millrace.model.KeyScope;
import dev.millrace.model.Listed;
import dev.millrace.model.ObjectRef;
import dev.millrace.model.StoredVersion;
import dev.millrace.records.UncheckedVersionLookup;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/// Lists the files that a run has produced, and finds the run that produced a file. Thread-safe.
record RunResults(RunDirectory directory) {
  private static final Pattern REPORT = Pattern.compile("(?is).*\\.(html?|pdf)");
  private static final int MAX_PATHS = 100;

  Results list(Caller caller, ResultFilter filter) {
    StoredRun run = directory.require(caller, filter.id());
    BucketName bucket = run.folder().bucket();
    RunFolder folder = RunFolder.read(directory, run.folder());
    List<Result> all =
        reportsFirst(
            folder
                .current()
                .filter(
                    it -> !it.folderMarker() && !("/" + folder.relative(it.key())).contains("/."))
                .flatMap(file ->
                    folder.authorship().of(file).stream()
                        .filter(author -> author.startedMillis() <= run.startedMillis())
                        .filter(author -> !folder.isIntermediateFor(author, file.key().value()))
                        .map(author -> result(file, !author.id().equals(run.id()))))
                .filter(
                    it -> directory.permissions().may(caller, Right.READ, bucket, it.key().value()))
                .toList());
    Optional<String> parent =
        all.isEmpty()
            ? Optional.empty()
            : Optional.of(KeyPaths.commonParent(all.stream().map(it -> it.key().value())));
    List<String> paths =
        all.stream()
            .filter(it -> !it.link())
            .map(it -> outermostPath(folder, parent.orElseThrow(), it.key().value()))
            .distinct()
            .toList();
    return new Results(
        RunService.page(all, filter.from(), filter.limit()),
        all.size(),
        (int) all.stream().filter(Result::report).count(),
        all.stream().filter(it -> !it.link()).mapToLong(Result::sizeBytes).sum(),
        parent.map(path -> new KeyScope(bucket, path)),
        paths.size() <= MAX_PATHS ? paths : List.of());
  }

  /// Sorts the reports before the other files. A report on one sample has many neighbours or
  /// namesakes, as `fastqc/a.html` and `qualimap/a/report.html` do. Those with the fewest come
  /// first, so that a hundred samples don't bury `multiqc/multiqc_report.html`.
  private static List<Result> reportsFirst(List<Result> files) {
    List<String> reports =
        files.stream().filter(Result::report).map(it -> it.key().value()).toList();
    Map<String, Long> byFolder = reports.stream().collect(groupingBy(KeyPaths::parent, counting()));
    Map<String, Long> byName = reports.stream().collect(groupingBy(KeyPaths::name, counting()));
    Comparator<Result> bySiblings =
        Comparator.comparingLong(it ->
            Math.max(
                byFolder.getOrDefault(KeyPaths.parent(it.key().value()), 0L),
                byName.getOrDefault(KeyPaths.name(it.key().value()), 0L)));
    return Stream.concat(
            files.stream()
                .filter(Result::report)
                .sorted(bySiblings.thenComparingLong(RunResults::depth)),
            files.stream().filter(it -> !it.report()))
        .toList();
  }

  /// Returns the outermost folder of results that contains a file, or else the file's own key.
  ///
  /// @param parent the deepest folder that holds all results
  private static String outermostPath(RunFolder folder, String parent, String key) {
    int root = folder.scope().path().length();
    int start = Math.max(root, parent.length() - 1);
    for (int slash = key.indexOf('/', start); slash >= 0; slash = key.indexOf('/', slash + 1)) {
      String path = key.substring(root, slash + 1);
      if (folder.workFolders().stream().noneMatch(work -> work.path().startsWith(path))) {
        return key.substring(0, slash + 1);
      }
    }
    return key;
  }

  private static Result result(Listed file, boolean earlier) {
    return new Result(
        file.key(),
        file.version(),
        file.sizeBytes(),
        file.createdMillis(),
        !file.file().link() && REPORT.matcher(file.key().value()).matches(),
        file.file().link(),
        earlier);
  }

  private static long depth(Result result) {
    return result.key().value().chars().filter(c -> c == '/').count();
  }

  Origin origin(Caller caller, OfFile request) {
    directory.permissions().require(caller, Right.READ, request.bucket(), request.key().value());
    UncheckedVersionLookup versions = directory.runs().records().versions();
    Optional<StoredVersion> file =
        versions.find(new ObjectRef(request.bucket(), request.key(), request.version()));
    Optional<Job> job = file.flatMap(it -> it.stored().producer()).flatMap(versions::job);
    Optional<StoredRun> run =
        job.filter(it -> !RunJobs.runOf(it).isEmpty())
            .flatMap(it ->
                directory.runs().find(RunJobs.runOf(it)).filter(its -> RunJobs.isStepOf(its, it)))
            .or(() -> file.flatMap(this::writtenByEngine));
    Optional<Job> visibleJob =
        job.filter(it -> caller.administrator() || RunJobs.accountOf(it).equals(caller.id()));
    return new Origin(
        visibleJob.map(Job::id),
        run.filter(it -> directory.maySee(caller, it))
            .map(it -> directory.view(caller, it))
            .or(() ->
                visibleJob
                    .map(RunJobs::runOf)
                    .filter(id -> !id.isEmpty())
                    .map(id -> directory.get(caller, id))));
  }

  /// The run whose journal lists a version.
  private Optional<StoredRun> writtenByEngine(StoredVersion file) {
    long marginMillis = WorkflowReportOperations.MAX_SILENCE.toMillis();
    return directory
        .runs()
        .overlapping(KeyScope.of(file.bucket(), file.key()))
        .filter(run ->
            run.startedMillis() <= file.storedMillis()
                && file.storedMillis() <= run.lastMillis() + marginMillis)
        .filter(run -> directory.runs().journal(run).anyMatch(it -> it.version().equals(file.id())))
        .findFirst();
  }
}
