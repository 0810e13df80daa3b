package dev.millrace.wire.catalog;

import static dev.millrace.wire.catalog.ValueCodec.optional;

import dev.millrace.model.BucketName;
import dev.millrace.model.ObjectKey;
import dev.millrace.model.Overwrite;
import dev.millrace.model.catalog.CatalogCommand.PublishFiles;
import dev.millrace.model.catalog.CatalogCommand.PublishedFile;
import dev.millrace.model.catalog.CatalogCommand.ReplaceOutputs;
import dev.millrace.model.catalog.OutputRemoval;
import dev.millrace.wire.proto.Command;
import dev.millrace.wire.proto.OverwriteRow;
import java.util.stream.Stream;

/// Converts the catalog commands that publish and remove a job's output files to and from Protocol
/// Buffers messages.
final class OutputsCodec {
  private OutputsCodec() {}

  static Command.PublishFiles write(PublishFiles publish) {
    Command.PublishFiles.Builder message =
        Command.PublishFiles.newBuilder().setId(ValueCodec.write(publish.id().value()));
    publish.files().forEach(file -> message.addFiles(message(file)));
    publish.removals().forEach(removal -> message.addRemovals(message(removal)));
    message.addAllNodes(ValueCodec.writeNodes(publish.nodes()));
    VolunteerCodec.write(publish.volunteers()).ifPresent(message::setVolunteers);
    message.addAllNotes(publish.notes());
    return message.setHistory(HistoryCodec.field(publish.history())).build();
  }

  static Command.ReplaceOutputs write(ReplaceOutputs replace) {
    Command.ReplaceOutputs.Builder message =
        Command.ReplaceOutputs.newBuilder().setBucket(replace.bucket().value());
    replace.files().forEach(file -> message.addFiles(message(file)));
    replace.removals().forEach(removal -> message.addRemovals(message(removal)));
    return message.build();
  }

  static PublishFiles read(Command.PublishFiles publish) {
    return new PublishFiles(
        ValueCodec.jobId(publish.getId()),
        publish.getFilesList().stream().map(OutputsCodec::fromProto).toList(),
        ValueCodec.readNodes(publish.getNodesList()),
        HistoryCodec.read(publish.getHistory()),
        VolunteerCodec.read(publish.getVolunteers()),
        publish.getNotesList(),
        publish.getRemovalsList().stream().map(OutputsCodec::fromProto).toList());
  }

  static ReplaceOutputs read(Command.ReplaceOutputs replace) {
    return new ReplaceOutputs(
        new BucketName(replace.getBucket()),
        replace.getFilesList().stream().map(OutputsCodec::fromProto).toList(),
        replace.getRemovalsList().stream().map(OutputsCodec::fromProto).toList());
  }

  static OverwriteRow write(Overwrite policy) {
    OverwriteRow.Builder row = OverwriteRow.newBuilder().setMode(policy.mode().word());
    policy.cutoff().ifPresent(row::setCutoff);
    policy.rerunOf().ifPresent(job -> row.setRerunOf(ValueCodec.write(job.value())));
    return row.build();
  }

  static Overwrite read(OverwriteRow row) {
    return new Overwrite(
        Stream.of(Overwrite.Mode.values())
            .filter(mode -> mode.word().equals(row.getMode()))
            .findAny()
            .orElseThrow(() -> ValueCodec.newerReleaseError("a job's overwrite policy")),
        optional(row.hasCutoff(), row.getCutoff()),
        optional(row.hasRerunOf(), row.getRerunOf(), ValueCodec::jobId));
  }

  private static Command.PublishFiles.File.Builder message(PublishedFile file) {
    return Command.PublishFiles.File.newBuilder()
        .setKey(file.key().value())
        .setVersionId(ValueCodec.write(file.versionId().value()))
        .setStored(ValueCodec.write(file.stored()));
  }

  private static Command.OutputRemoval.Builder message(OutputRemoval removal) {
    return Command.OutputRemoval.newBuilder()
        .setVersion(ValueCodec.write(removal.version().value()))
        .setMarker(ValueCodec.write(removal.marker().value()));
  }

  private static PublishedFile fromProto(Command.PublishFiles.File file) {
    return new PublishedFile(
        new ObjectKey(file.getKey()),
        ValueCodec.versionId(file.getVersionId()),
        ValueCodec.read(file.getStored()));
  }

  private static OutputRemoval fromProto(Command.OutputRemoval removal) {
    return new OutputRemoval(
        ValueCodec.versionId(removal.getVersion()), ValueCodec.versionId(removal.getMarker()));
  }
}
