package dev.millrace.sync.watch;

import static org.assertj.core.api.Assertions.assertThat;

import dev.millrace.local.Drive;
import dev.millrace.model.FileAttributes;
import dev.millrace.model.Listed;
import dev.millrace.model.ObjectKey;
import dev.millrace.model.VersionId;
import dev.millrace.sync.watch.UploadDecision.Evidence;
import dev.millrace.sync.watch.UploadDecision.Fate;
import dev.millrace.sync.watch.UploadDecision.Match;
import dev.millrace.sync.watch.UploadDecision.Renewal;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

final class UploadDecisionTest {
  @ParameterizedTest
  @CsvSource(
      textBlock =
          """
          # stored version, earlier upload, same file, recreated file, marker of a new run
          SAME,             REMOVED,        NOTHING,  NOTHING,  UPDATE_ATTRIBUTES
          OTHER_ATTRIBUTES, ERASED,         UPDATE_ATTRIBUTES, UPDATE_ATTRIBUTES, UPDATE_ATTRIBUTES
          DATA_LOST,        NEVER_UPLOADED, UPLOAD,   UPLOAD,   UPLOAD
          DIFFERENT,        NEVER_UPLOADED, UPLOAD,   UPLOAD,   UPLOAD
          DIFFERENT,        LOST,           UPLOAD,   UPLOAD,   UPLOAD
          DIFFERENT,        ERASED,         WITHHOLD, WITHHOLD, WITHHOLD
          DIFFERENT,        REMOVED,        WITHHOLD, WITHHOLD, WITHHOLD
          DIFFERENT,        UNKNOWN,        ASK,      ASK,      ASK
          ABSENT,           LOST,           UPLOAD,   UPLOAD,   UPLOAD
          ABSENT,           ERASED,         WITHHOLD, WITHHOLD, UPLOAD
          ABSENT,           REMOVED,        WITHHOLD, UPLOAD,   UPLOAD
          ABSENT,           UNKNOWN,        ASK,      UPLOAD,   UPLOAD
          """)
  void anUploadNeverUndoesSomeonesChange(
      Match match,
      Fate fate,
      UploadDecision same,
      UploadDecision recreated,
      UploadDecision newRun) {
    assertThat(
            Stream.of(Renewal.NONE, Renewal.RECREATED, Renewal.NEW_RUN)
                .map(it -> UploadDecision.of(match, fate, it)))
        .containsExactly(same, recreated, newRun);
  }

  /// The upload was stored at time 100.
  @ParameterizedTest
  @CsvSource(
      textBlock =
          """
          # what is known, the time of the current version, fate
          remembered-erasure traced,    , ERASED
          erased traced,                , ERASED
          traced perhaps,               , REMOVED
          perhaps checkpoints,          , UNKNOWN
          checkpoints,                  , LOST
          rolled-back,                  , LOST
          nothing,                      , UNKNOWN
          unversioned,                99, LOST
          checkpoints,               100, UNKNOWN
          estimated,                  99, LOST
          estimated unversioned,      99, UNKNOWN
          """)
  void anUploadCountsAsLostOnlyOnEvidence(String known, @Nullable Long currentMillis, Fate fate) {
    List<String> facts = List.of(known.split(" ", -1));
    var copy =
        new UploadRecord.Copy(
            "etag",
            Optional.of(VersionId.NULL).filter(_ -> !facts.contains("estimated")),
            100,
            facts.contains("rolled-back")
                ? UploadRecord.Copy.ROLLED_BACK
                : UploadRecord.Copy.UNCONFIRMED);
    var upload =
        new UploadRecord(
            UploadRecord.Stage.STORED,
            new UploadRecord.Original(1, Instant.EPOCH, 0, new Drive("", "")),
            copy,
            0,
            facts.contains("remembered-erasure"),
            Optional.empty());
    Optional<Listed> current =
        Optional.ofNullable(currentMillis)
            .map(millis ->
                new Listed(
                    new ObjectKey("a"),
                    VersionId.NULL,
                    true,
                    false,
                    1,
                    "other",
                    millis,
                    FileAttributes.NONE,
                    facts.contains("unversioned"),
                    Optional.empty(),
                    /* shared= */ Optional.empty()));
    var evidence =
        new Evidence(
            facts.contains("erased"),
            facts.contains("perhaps"),
            facts.contains("traced"),
            facts.contains("checkpoints"));

    assertThat(UploadDecision.fateOf(upload, current, evidence)).isEqualTo(fate);
  }
}
