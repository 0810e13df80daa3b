package dev.millrace.balancer.outputs;

import dev.millrace.base.ErrorCode;
import dev.millrace.base.Failures;
import dev.millrace.base.Id128;
import dev.millrace.base.IdSource;
import dev.millrace.base.MillraceException;
import dev.millrace.base.Text;
import dev.millrace.model.BucketName;
import dev.millrace.model.EachNames;
import dev.millrace.model.FileAttributes;
import dev.millrace.model.InputGroup;
import dev.millrace.model.Job;
import dev.millrace.model.JobId;
import dev.millrace.model.JobInfo;
import dev.millrace.model.JobOwner;
import dev.millrace.model.JobSpec;
import dev.millrace.model.JobVersions;
import dev.millrace.model.ListPage;
import dev.millrace.model.ListRequest;
import dev.millrace.model.Listed;
import dev.millrace.model.ObjectKey;
import dev.millrace.model.ObjectRef;
import dev.millrace.model.OutputMark;
import dev.millrace.model.StoredVersion;
import dev.millrace.model.VersionId;
import dev.millrace.model.catalog.CatalogCommand.PublishFiles;
import dev.millrace.model.catalog.CatalogCommand.PublishedFile;
import dev.millrace.model.catalog.CatalogCommand.ReplaceOutputs;
import dev.millrace.model.catalog.CatalogCommand;
import dev.millrace.model.catalog.CatalogQuery;
import dev.millrace.model.catalog.OutputRemoval;
import dev.millrace.model.catalog.Precondition;
import dev.millrace.net.Catalog;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Deque;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.Gatherers;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// The files of a job that runs Python calls for an executor with an output folder. See decision
/// 232.
record CallOutputs(Catalog catalog, JobId job, JobSpec spec) {
  /// The file with the calls' return values. The Python package uses the same name.
  private static final String REPORT = ".millrace-report";

  /// Stores the report as `.results/JOB`, and returns the other files. It can be repeated.
  List<PublishedFile> storeReport(List<PublishedFile> files) {
    List<PublishedFile> others = new ArrayList<>();
    for (PublishedFile file : files) {
      if (file.key().value().equals(spec.outputKey() + "/" + REPORT)) {
        catalog.execute(new CatalogCommand.CommitVersion(BucketName.RESULTS, new ObjectKey(job.toString()), file.versionId(), file.stored(), new Precondition.None()));
      } else {
        others.add(file);
      }
    }
    return others;
  }

  /// Fails if a file would replace one that another job of the same executor has stored. The caller
  /// must hold the folder's lock until the files are published.
  void requireUnusedNames(List<PublishedFile> files) {
    Map<JobId, ObjectKey> writers = new HashMap<>();
    files.stream()
        .gather(Gatherers.mapConcurrent(OutputFolder.LOOKUPS_AT_ONCE, file -> folder().version(ObjectRef.current(spec.outputBucket(), file.key()))))
        .flatMap(Optional::stream)
        .forEach(old -> JobVersions.writer(old).ifPresent(id -> writers.putIfAbsent(id, old.key())));
    writers.remove(job);
    writers.forEach((writer, key) -> {
      if (folder().job(writer).map(Job::spec).filter(this::isSameGroup).isPresent()) {
        throw new MillraceException(ErrorCode.BAD_INPUT,
            "file '%s': another call of this executor has already written it: use a different name in each call, or a new executor to replace the file".formatted(Text.printable(spec.outputBucket() + "/" + key)));
      }
    });
  }

  private boolean isSameGroup(JobSpec other) {
    return other.program().settings().callGroup().equals(spec.program().settings().callGroup())
        && other.owner().map(JobOwner::id).equals(spec.owner().map(JobOwner::id));
  }

  private OutputFolder folder() {
    return new OutputFolder(catalog, spec.outputBucket(), spec.outputKey(), spec.owner());
  }
}
