package dev.millrace.balancer.admission;

import dev.millrace.balancer.admission.JobAdmission.Asked;
import dev.millrace.base.ErrorCode;
import dev.millrace.base.Id128;
import dev.millrace.base.MillraceException;
import dev.millrace.base.Text;
import dev.millrace.client.Jobs.PrefixInput;
import dev.millrace.model.BucketName;
import dev.millrace.model.EachNames;
import dev.millrace.model.Job;
import dev.millrace.model.JobId;
import dev.millrace.model.JobOwner;
import dev.millrace.model.JobSpec;
import dev.millrace.model.JobVersions;
import dev.millrace.model.ListPage;
import dev.millrace.model.ListRequest;
import dev.millrace.model.Listed;
import dev.millrace.model.ObjectRef;
import dev.millrace.model.Program;
import dev.millrace.model.Sha256;
import dev.millrace.model.StoredVersion;
import dev.millrace.model.catalog.CatalogQuery;
import dev.millrace.net.Catalog;
import dev.millrace.net.Losses;
import dev.millrace.program.FileNames;
import dev.millrace.wire.task.ResultKey;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import java.util.stream.IntStream;

/// The inputs of a job that gives each input an output of its own. Thread-safe.
///
/// An input is left out when its output is up to date: the current version of the output was
/// written in this place by a job with the same program and owner, from the same version of the
/// input. So the outputs themselves are the record, and one that was deleted, replaced or lost is
/// computed again.
public final class EachInputs {
  private final Catalog catalog;
  private final Supplier<Losses> knownLosses;
  private final OfferedPrograms programs;

  public EachInputs(Catalog catalog, Supplier<Losses> knownLosses, OfferedPrograms programs) {
    this.knownLosses = knownLosses;
    this.catalog = catalog;
    this.programs = programs;
  }

  private record Input(ObjectRef ref, String label) {}

  /// The job for the inputs that have to be computed.
  ///
  /// @param upToDate how many inputs were left out
  public record Remaining(Asked asked, int upToDate) {
    public String note() {
      return (upToDate == 1 ? "1 output is" : upToDate + " outputs are")
          + " up to date: --fresh computes all again";
    }
  }

  /// Finds the inputs whose outputs have to be computed.
  ///
  /// @param reuse whether outputs that are up to date will do
  /// @throws MillraceException INVALID_ARGUMENT, INVALID_KEY when an output can't have its name
  public Remaining remaining(Asked asked, boolean reuse) {
    Map<String, Input> byOutput = byOutput(asked);
    int all = byOutput.size();
    if (reuse) {
      byOutput.keySet().removeAll(upToDate(asked, byOutput));
    }
    InputParts rest =
        new InputParts(
            List.of(
                new InputParts.Exact(
                    byOutput.values().stream().map(Input::ref).toList(),
                    byOutput.values().stream().map(Input::label).toList())));
    return new Remaining(asked.with(rest), all - byOutput.size());
  }

  private Map<String, Input> byOutput(Asked asked) {
    List<Input> inputs = new ArrayList<>();
    List<PrefixInput> prefixes = new ArrayList<>();
    for (InputParts.Part part : asked.inputs().parts()) {
      switch (part) {
        case InputParts.Exact(List<ObjectRef> refs, List<String> labels) ->
            IntStream.range(0, refs.size())
                .forEach(i -> inputs.add(new Input(refs.get(i), labels.get(i))));
        case InputParts.Prefixed(PrefixInput prefix, _, List<ObjectRef> refs) -> {
          prefixes.add(prefix);
          refs.stream()
              .filter(ref -> !ref.key().value().endsWith("/")) // shows an empty folder
              .forEach(ref ->
                  inputs.add(new Input(ref, EachNames.label(prefix.prefix(), ref.key().value()))));
        }
      }
    }
    Set<ObjectRef> read =
        inputs.stream()
            .map(input -> ObjectRef.current(input.ref().bucket(), input.ref().key()))
            .collect(Collectors.toSet());
    String end = writesFolders(asked.program()) ? "/" : "";
    Map<String, Input> byOutput = new LinkedHashMap<>();
    for (Input input : inputs) {
      String output = EachNames.output(asked.program(), input.label());
      ObjectRef place = ObjectRef.current(asked.bucket(), FileNames.key(asked.key(), output));
      if (read.contains(place)
          || prefixes.stream()
              .anyMatch(prefix -> selects(prefix, asked.bucket(), place.key() + end))) {
        throw invalid(
            output,
            "it would be an input of this job too",
            "choose an output outside of the inputs");
      }
      if (byOutput.put(output, input) != null) {
        throw invalid(
            output,
            "two inputs would write it",
            "name the folder above both, or give each a job with its own output");
      }
    }
    return byOutput;
  }

  private boolean writesFolders(Program program) {
    return switch (program) {
      case Program.Instruction instruction -> programs.info(instruction.name()).files();
      case Program.Executable command -> command.files();
    };
  }

  private static boolean selects(PrefixInput prefix, BucketName bucket, String key) {
    return prefix.bucket().equals(bucket)
        && key.startsWith(prefix.prefix())
        && prefix.only().map(only -> only.selects(key)).orElse(true);
  }

  private static MillraceException invalid(String output, String why, String remedy) {
    return new MillraceException(
        ErrorCode.INVALID_ARGUMENT,
        "output '" + Text.printable(output) + "': " + why + ": " + remedy);
  }

  private Set<String> upToDate(Asked asked, Map<String, Input> byOutput) {
    String below = asked.key() + "/";
    boolean folders = writesFolders(asked.program());
    Map<Id128, Set<Input>> byWriter = new HashMap<>();
    Set<String> upToDate = new HashSet<>();
    Set<String> lost = new HashSet<>();
    Losses losses = knownLosses.get();
    boolean anyLost = losses.possible();
    Optional<ListRequest> next = Optional.of(ListRequest.all(asked.bucket(), below));
    while (next.isPresent()) {
      ListPage page = catalog.query(new CatalogQuery.ListObjects(next.get()));
      for (Listed file : page.entries()) {
        EachNames.outputOf(file.key().value().substring(below.length()), byOutput.keySet(), folders)
            .filter(output ->
                byWriter
                    .computeIfAbsent(JobVersions.family(file.version()), _ -> sources(asked, file))
                    .contains(byOutput.get(output)))
            .ifPresent(output ->
                (anyLost && losses.affect(file.in(asked.bucket()), catalog) ? lost : upToDate)
                    .add(output));
      }
      next = page.next().map(next.get()::from);
    }
    upToDate.removeAll(lost);
    return upToDate;
  }

  /// The inputs of the job that wrote a file. None unless that job was like the one asked for.
  private Set<Input> sources(Asked asked, Listed file) {
    try {
      ObjectRef ref = new ObjectRef(asked.bucket(), file.key(), Optional.of(file.version()));
      if (!(catalog.query(new CatalogQuery.GetVersion(ref)) instanceof StoredVersion version)) {
        return Set.of();
      }
      return version
          .stored()
          .producer()
          // A copy knows the job of its original, but has an id of its own.
          .filter(id -> JobVersions.isDerived(JobVersions.answer(id), file.version()))
          .map(this::job)
          .filter(job -> isLike(job, asked))
          .map(job -> inputs(job.reusedFrom().map(this::job).orElse(job).spec()))
          .orElse(Set.of());
    } catch (MillraceException e) {
      if (e.code().kind() != ErrorCode.Kind.USER) {
        throw e;
      }
      return Set.of(); // It was removed since.
    }
  }

  private Job job(JobId id) {
    return catalog.query(new CatalogQuery.GetJob(id));
  }

  /// Only a job that was accepted with a key for its answer may give answers to later jobs.
  private static boolean isLike(Job job, Asked asked) {
    JobSpec spec = job.spec();
    return spec.outputKey().equals(asked.key())
        && job.provenance()
            .filter(from -> from.result().isPresent())
            .map(from -> kin(spec.program(), from.program(), spec.owner()))
            .equals(Optional.of(kin(asked.program(), asked.digest(), asked.owner())));
  }

  private static Sha256 kin(Program program, Sha256 digest, Optional<JobOwner> owner) {
    return ResultKey.owned(ResultKey.kin(program, digest, false), owner);
  }

  private static Set<Input> inputs(JobSpec spec) {
    return IntStream.range(0, spec.inputs().size())
        .mapToObj(i -> new Input(spec.inputs().get(i), spec.labels().get(i)))
        .collect(Collectors.toSet());
  }
}
