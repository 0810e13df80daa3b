package dev.millrace.wire.catalog;

import com.google.protobuf.ByteString;
import com.google.protobuf.InvalidProtocolBufferException;
import dev.millrace.base.ErrorCode;
import dev.millrace.base.MillraceException;
import dev.millrace.model.cluster.Lease;
import dev.millrace.wire.proto.Answer;
import dev.millrace.wire.proto.DutyLeaseRow;
import java.time.Duration;
import java.util.List;
import java.util.Optional;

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
  /// @throws MillraceException CORRUPT_CATALOG
  public static Lease read(byte[] bytes) {
    try {
      DutyLeaseRow row = DutyLeaseRow.parseFrom(bytes);
      return new Lease(
          row.getName(),
          row.getEpoch(),
          row.hasHolder() ? Optional.of(row.getHolder()) : Optional.empty(),
          Duration.ofMillis(row.getLengthMillis()));
    } catch (InvalidProtocolBufferException e) {
      throw new MillraceException(
          ErrorCode.CORRUPT_CATALOG, "catalog: a lease is damaged: see 'millrace help catalog'", e);
    }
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
