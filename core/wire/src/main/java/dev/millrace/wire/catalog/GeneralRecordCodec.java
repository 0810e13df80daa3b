package dev.millrace.wire.catalog;

import static dev.millrace.wire.catalog.ValueCodec.optional;

import dev.millrace.model.catalog.CatalogQuery;
import dev.millrace.model.catalog.Page;
import dev.millrace.model.catalog.RecordChange;
import dev.millrace.model.catalog.StoredRecord;
import dev.millrace.wire.proto.Answer;
import dev.millrace.wire.proto.Command;
import dev.millrace.wire.proto.Query;
import java.util.List;
import java.util.OptionalLong;

/// Converts the catalog's general-purpose key-value records, and the commands and queries for them,
/// to and from Protocol Buffers messages.
final class GeneralRecordCodec {
  static final ResultEncoding<StoredRecord> RECORD =
      new ResultEncoding<>(
          Answer.KindCase.RECORD,
          (answer, record) -> answer.setRecord(message(record)),
          answer -> fromProto(answer.getRecord()));

  static final ResultEncoding<Page<StoredRecord>> RECORDS =
      new ResultEncoding<>(
          Answer.KindCase.RECORDS,
          (answer, page) ->
              answer.setRecords(
                  Answer.Records.newBuilder()
                      .addAllRecords(
                          page.entries().stream().map(GeneralRecordCodec::message).toList())
                      .setLast(page.last())),
          answer ->
              new Page<>(
                  answer.getRecords().getRecordsList().stream()
                      .map(GeneralRecordCodec::fromProto)
                      .toList(),
                  answer.getRecords().getLast()));

  private GeneralRecordCodec() {}

  static Command.ChangeRecords write(List<RecordChange> changes) {
    Command.ChangeRecords.Builder message = Command.ChangeRecords.newBuilder();
    for (RecordChange change : changes) {
      Command.ChangeRecords.Change.Builder row =
          Command.ChangeRecords.Change.newBuilder().setKind(change.kind()).setKey(change.key());
      change.expectedRevision().ifPresent(row::setExpectedRevision);
      change.value().ifPresent(value -> row.setValue(ValueCodec.write(value)));
      message.addChanges(row);
    }
    return message.build();
  }

  static List<RecordChange> read(Command.ChangeRecords message) {
    return message.getChangesList().stream().map(GeneralRecordCodec::fromProto).toList();
  }

  static Query.ListRecords write(CatalogQuery.ListRecords list) {
    Query.ListRecords.Builder message =
        Query.ListRecords.newBuilder()
            .setKind(list.kind())
            .setPrefix(list.prefix())
            .setLimit(list.limit());
    list.after().ifPresent(message::setAfter);
    return message.build();
  }

  static CatalogQuery.ListRecords read(Query.ListRecords message) {
    return new CatalogQuery.ListRecords(
        message.getKind(),
        message.getPrefix(),
        optional(message.hasAfter(), message.getAfter()),
        message.getLimit());
  }

  /// Decodes a change. Its last component, the data format that it requires, matters only to the
  /// sender and isn't transmitted, so it is decoded as 0 (any format).
  private static RecordChange fromProto(Command.ChangeRecords.Change row) {
    return new RecordChange(
        row.getKind(),
        row.getKey(),
        row.hasExpectedRevision()
            ? OptionalLong.of(row.getExpectedRevision())
            : OptionalLong.empty(),
        optional(row.hasValue(), row.getValue(), ValueCodec::read),
        0);
  }

  private static Answer.GeneralRecord message(StoredRecord record) {
    return Answer.GeneralRecord.newBuilder()
        .setKind(record.kind())
        .setKey(record.key())
        .setRevision(record.revision())
        .setValue(ValueCodec.write(record.value()))
        .build();
  }

  private static StoredRecord fromProto(Answer.GeneralRecord message) {
    return new StoredRecord(
        message.getKind(),
        message.getKey(),
        message.getRevision(),
        ValueCodec.read(message.getValue()));
  }
}
