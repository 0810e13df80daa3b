package dev.millrace.erase;

import dev.millrace.model.BucketName;
import dev.millrace.model.JobId;
import dev.millrace.model.JobVersions;
import dev.millrace.model.StoredVersion;
import dev.millrace.model.catalog.SourceRecords.Source;
import java.util.Optional;
import java.util.function.Supplier;

/// Decides whether a file version is related to the files being erased, given what the search has
/// found so far ([TraceResults]). The result is a [Derivation]: how closely the version is related,
/// and why.
///
/// Version ids, shared chunks and job inputs count as proof. Equal content is only grounds for
/// suspicion, because many patients can have the same form or result. See `docs/design/access.md`.
record DerivationClassifier(
    TraceResults results, CopyOrigins origins, IdenticalContentFinder identicalContent) {
  /// The minimum size at which a job result with equal content is suspicious. Shorter results, such
  /// as a count, are often equal by chance.
  private static final int DISTINCTIVE_RESULT_BYTES = 64;

  /// Returns the derivation that the records prove for a version, which may no longer exist. The
  /// derivation's reason describes the version.
  ///
  /// @param key supplies the key under which the version was originally stored
  Optional<Derivation> provenDerivation(Source source, Supplier<String> key) {
    return results.isSpared(source.version())
        ? Optional.empty()
        : Derivation.closest(
            results.derivationWithName(source.version()),
            results.derivationOfSharedData(source),
            classifyJobResult(source, key));
  }

  Optional<Derivation> classifyJobResult(Source source, Supplier<String> key) {
    return source
        .producer()
        .flatMap(results::job)
        .flatMap(job -> job.derivationOfResult(source.version(), source.mark(), key))
        .map(it -> it.withReason("a result made from " + it.reason()));
  }

  /// Returns whether a version is Millrace's own copy of a local file.
  static boolean isLocalCopy(BucketName bucket, Source version) {
    return version.producer().isEmpty()
        && (bucket.equals(BucketName.INPUTS) || bucket.equals(BucketName.PROGRAMS));
  }

  /// Returns the derivation of a local file, with the name of the equal version as the reason.
  /// Equal content is sufficient here, because the original is outside the store.
  Optional<Derivation> classifyLocalFile(Source file) {
    return classifyLocalFile(identicalContent.findMatch(file.content()));
  }

  Optional<Derivation> classifyLocalFile(Optional<TracedVersion> withSameContent) {
    return withSameContent.filter(this::isDistinctive).map(other -> other.derivationTo(""));
  }

  /// Returns the reason to suspect that an existing version belongs to the erased files.
  Optional<Derivation> suspectedDerivation(StoredVersion version) {
    return suspectedDerivation(Source.of(version), identicalContent.findMatch(version), true);
  }

  /// Returns the reason to suspect that a source version belonged to the erased files. Nobody can
  /// inspect a version that no longer exists, so anything derived from it is only reported, not
  /// destroyed.
  Optional<Derivation> suspectedDerivation(Source source) {
    return results.isSpared(source.version()) || source.content().sizeBytes() == 0
        ? Optional.empty()
        : suspectedDerivation(source, identicalContent.findMatch(source.content()), false)
            .map(it -> it.noCloserThan(DerivationDistance.UNTRACED));
  }

  private Optional<Derivation> suspectedDerivation(
      Source version, Optional<TracedVersion> withSameContent, boolean exists) {
    Optional<Source> result = origins.originalResult(version);
    if (result.isPresent()) {
      return suspectedResult(
          result.get(),
          withSameContent,
          origins.exists(result.get()) || (exists && version.producer().isPresent()));
    }
    boolean derived = origins.mayBeDerived(version.content());
    return Derivation.closest(
            withSameContent
                .filter(other -> derived || isDistinctive(other))
                .map(DerivationClassifier::equalTo),
            results.ofGoneContent(version.content()))
        .map(it ->
            it.noCloserThan(derived ? DerivationDistance.UNTRACED : DerivationDistance.POSSIBLE));
  }

  /// Returns the grounds for suspecting a job result, which is normally classified by its own
  /// inputs. The result is POSSIBLE if it matches a traced output of the same job for the same
  /// input. It is UNTRACED (reported but not destroyed) if it is unknown which of the job's outputs
  /// it is, or if a traced upload may have been a downloaded copy of it.
  ///
  /// @param withSameContent a traced version with the same content, if there is one
  private Optional<Derivation> suspectedResult(
      Source result, Optional<TracedVersion> withSameContent, boolean exists) {
    JobId job = result.producer().orElseThrow();
    boolean original =
        exists && JobVersions.isDerived(JobVersions.resultVersionId(job), result.version());
    boolean hasInputMark = result.mark().isPresent();
    Optional<Derivation> sameOutput =
        Derivation.closest(
            original
                ? Optional.empty()
                : results.sameOutput(result).map(DerivationClassifier::equalTo),
            hasInputMark ? results.ofGoneResult(result) : Optional.empty());
    Optional<Derivation> unconfirmed =
        Derivation.closest(
            withSameContent
                .filter(other ->
                    origins
                        .producer(other)
                        .map(producer -> producer.equals(job) && !hasInputMark && !original)
                        .orElse(
                            results.foundExisting(other.id())
                                && other.lead().group().within(DerivationDistance.MIXED)))
                .map(DerivationClassifier::equalTo),
            results.ofGoneResult(result.beforeFormat11()),
            hasInputMark || exists
                ? Optional.empty()
                : results
                    .job(job)
                    .map(TracedJob::closest)
                    .map(it ->
                        it.withReason("an unknown output of a job that read " + it.reason())));
    return Derivation.closest(
        sameOutput.map(it -> it.noCloserThan(DerivationDistance.POSSIBLE)),
        unconfirmed.map(it -> it.noCloserThan(DerivationDistance.UNTRACED)));
  }

  private boolean isDistinctive(TracedVersion version) {
    return version.content().sizeBytes()
        >= (version.producer().isPresent() || origins.mayBeDerived(version.content())
            ? DISTINCTIVE_RESULT_BYTES
            : 1);
  }

  private static Derivation equalTo(TracedVersion other) {
    return other.derivationTo("stored separately, with the bytes of ");
  }
}
