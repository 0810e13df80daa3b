package dev.millrace.wire.catalog;

import static dev.millrace.wire.catalog.ValueCodec.optional;

import com.google.protobuf.ByteString;
import dev.millrace.model.cluster.Lease;
import dev.millrace.wire.proto.Answer;
import dev.millrace.wire.proto.DutyLeaseRow;
import java.time.Duration;
import java.util.List;

/// Encodes a lease, which records who holds a role such as that of the primary balancer. The same
/// form is used in the Raft log, the catalog's tables and responses.
public final class LeaseCodec {
  private LeaseCodec() {}

  public static byte[] write(Lease lease) {
    DutyLeaseRow.Builder row =
        DutyLeaseRow.newBuilder()
            .setName(lease.name())
            .setEpoch(lease.epoch())
            .setLengthMillis(lease.length().toMillis());
    lease.holder().ifPresent(row::setHolder);
    return row.build().toByteArray();
  }

  /// Reads what [#write] wrote.
  ///
  /// @throws dev.millrace.base.MillraceException CORRUPT_CATALOG
  public static Lease read(byte[] bytes) {
    DutyLeaseRow row = ValueCodec.parse(DutyLeaseRow.parser(), bytes, "a lease is damaged");
    return new Lease(
        row.getName(),
        row.getEpoch(),
        optional(row.hasHolder(), row.getHolder()),
        Duration.ofMillis(row.getLengthMillis()));
  }

  static ByteString field(Lease lease) {
    return ByteString.copyFrom(write(lease));
  }

  static ResultEncoding<List<Lease>> listForm() {
    return new ResultEncoding<>(
        Answer.KindCase.LEASES,
        (answer, leases) ->
            answer.setLeases(
                Answer.Leases.newBuilder()
                    .addAllRows(leases.stream().map(LeaseCodec::field).toList())),
        answer ->
            answer.getLeases().getRowsList().stream().map(row -> read(row.toByteArray())).toList());
  }
}
