package dev.millrace.wire.catalog;

import dev.millrace.model.Evidence;
import dev.millrace.model.VolunteerId;
import dev.millrace.model.VolunteerWork;
import dev.millrace.wire.proto.EvidenceRow;
import dev.millrace.wire.proto.VolunteerWorkRow;
import java.util.Optional;

/// Converts what a job records about volunteers (PCs that contribute spare CPU time) to and from
/// protobuf messages: their share of the work, and the `Evidence` of whether each task result was
/// verified.
final class VolunteerCodec {
  private VolunteerCodec() {}

  /// Encodes the volunteers' share of a job. Returns empty if there is none, so that such a job's
  /// row has the same bytes as in older formats.
  static Optional<VolunteerWorkRow> write(VolunteerWork work) {
    return work.equals(VolunteerWork.NONE)
        ? Optional.empty()
        : Optional.of(
            VolunteerWorkRow.newBuilder()
                .setPieces(work.pieces())
                .setUnchecked(work.unchecked())
                .build());
  }

  static VolunteerWork read(VolunteerWorkRow row) {
    return new VolunteerWork(row.getPieces(), row.getUnchecked());
  }

  static EvidenceRow write(Evidence evidence) {
    EvidenceRow.Builder row =
        EvidenceRow.newBuilder()
            .setDigest(ValueCodec.write(evidence.digest().value()))
            .setUnchecked(evidence.unchecked());
    evidence.volunteer().ifPresent(id -> row.setVolunteer(ValueCodec.write(id.value())));
    return row.build();
  }

  static Evidence read(EvidenceRow row) {
    return new Evidence(
        ProvenanceCodec.digest(row.getDigest()),
        row.hasVolunteer()
            ? Optional.of(new VolunteerId(ValueCodec.read(row.getVolunteer())))
            : Optional.empty(),
        row.getUnchecked());
  }
}
