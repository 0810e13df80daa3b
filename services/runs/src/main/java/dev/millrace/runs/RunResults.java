package dev.millrace.runs;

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
import java.util.Optional;
import java.util.regex.Pattern;

/// Lists the files that a run has produced, and finds the run that produced a file. Thread-safe.
record RunResults(RunDirectory directory) {
  private static final Pattern REPORT = Pattern.compile("(?is).*\\.(html?|pdf)");

  Results list(Caller caller, ResultFilter filter) {
    StoredRun run = directory.require(caller, filter.id());
    BucketName bucket = run.folder().bucket();
    RunFolder folder = RunFolder.read(directory, run.folder());
    List<Result> all =
        folder
            .current()
            .filter(it -> !it.folderMarker() && !folder.isIntermediate(it.key().value()))
            .filter(it -> !("/" + folder.relative(it.key())).contains("/."))
            .flatMap(file ->
                folder.authorship().of(file).stream()
                    .filter(author -> author.startedMillis() <= run.startedMillis())
                    .map(author -> result(file, !author.id().equals(run.id()))))
            .filter(it -> directory.permissions().may(caller, Right.READ, bucket, it.key().value()))
            .sorted(Comparator.comparingLong(it -> it.report() ? depth(it) : Long.MAX_VALUE))
            .toList();
    return new Results(
        RunService.page(all, filter.from(), filter.limit()),
        all.size(),
        (int) all.stream().filter(Result::report).count(),
        all.stream().filter(it -> !it.link()).mapToLong(Result::sizeBytes).sum(),
        all.isEmpty()
            ? Optional.empty()
            : Optional.of(
                new KeyScope(
                    bucket, KeyPaths.commonParent(all.stream().map(it -> it.key().value())))));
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
