package dev.millrace.erase;

import dev.millrace.model.EachNames;
import dev.millrace.model.Job;
import dev.millrace.model.JobId;
import dev.millrace.model.JobVersions;
import dev.millrace.model.ObjectKey;
import dev.millrace.model.VersionId;
import java.util.Map;
import java.util.Optional;
import java.util.function.Supplier;

/// A job that read a file covered by an erasure. Each `Derivation` says how closely something is
/// related to the erased files, and its reason is the name of such a file.
///
/// @param closest the closest derivation among the inputs. The job's logs and record may contain
///   data from any input
/// @param combined the derivation of all inputs together
/// @param outputs the derivations of the outputs by path, if the job writes one output per input
///   and also has unrelated inputs. Otherwise empty
/// @param byInputIndex the same outputs, keyed by the index of the input that each was made from
///   ([Source#mark])
record TracedJob(
    JobId id,
    ObjectKey outputKey,
    Derivation closest,
    Derivation combined,
    Map<String, Derivation> outputs,
    Map<Integer, Derivation> byInputIndex) {
  /// Returns the trace of a job that reused this job's result.
  TracedJob reusedBy(Job job) {
    return new TracedJob(
        job.id(), job.spec().outputKey(), closest, combined, outputs, byInputIndex);
  }

  /// Returns whether the job committed this version itself, as opposed to the version being a copy.
  boolean wrote(VersionId version) {
    return JobVersions.isDerived(JobVersions.resultVersionId(id), version);
  }

  /// Returns the derivation of one of the job's results. If the job's outputs have different
  /// derivations, the result must be matched with its input: by `mark` if present, or else by its
  /// original key. A copy without a `mark` can't be matched, and gives an empty result.
  ///
  /// @param mark the index of the input that the version was made from, if it was recorded
  /// @param key supplies the key under which the version was originally stored
  Optional<Derivation> derivationOfResult(
      VersionId version, Optional<Integer> mark, Supplier<String> key) {
    if (outputs.isEmpty()) {
      return Optional.of(combined);
    }
    if (mark.isPresent()) {
      return mark.map(byInputIndex::get);
    }
    String folder = outputKey + "/";
    return Optional.ofNullable(wrote(version) ? key.get() : null)
        .filter(originalKey -> originalKey.startsWith(folder))
        .map(originalKey -> originalKey.substring(folder.length()))
        .flatMap(path -> EachNames.outputOf(path, outputs.keySet(), !outputs.containsKey(path)))
        .map(outputs::get);
  }
}
