package dev.millrace.catalog.state;

import com.google.protobuf.CodedInputStream;
import com.google.protobuf.CodedOutputStream;
import com.google.protobuf.InvalidProtocolBufferException;
import com.google.protobuf.WireFormat;
import dev.millrace.base.Check;
import dev.millrace.base.ErrorCode;
import dev.millrace.base.MillraceException;
import dev.millrace.model.ObjectDetails;
import dev.millrace.model.Program;
import dev.millrace.model.StoragePolicy;
import dev.millrace.model.catalog.CatalogCommand;
import dev.millrace.model.catalog.CommandId;
import dev.millrace.model.catalog.IfReplaceable;
import dev.millrace.model.catalog.ObjectCommand;
import dev.millrace.model.catalog.PublishStep;
import dev.millrace.wire.FeatureFormat;
import dev.millrace.wire.catalog.CommandCodec;
import dev.millrace.wire.catalog.ValueCodec;
import dev.millrace.wire.proto.Command;
import dev.millrace.wire.proto.LogEntry;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.ArrayList;
import java.util.List;
import java.util.OptionalLong;

/// Encodes and decodes the entries of the catalog's log. An entry holds commands that are executed
/// in order, all with the same timestamp.
public final class EntryCodec {
  /// The newest feature format (version of the stored data) that this release knows. A cluster
  /// keeps writing an older format until its upgrade is finished: see [CatalogCore#format].
  public static final int FORMAT = FeatureFormat.newest();

  private EntryCodec() {}

  /// Returns the lowest feature format that a cluster must be using before its log accepts a
  /// command. This matters because a master from an older release would stop at a command that it
  /// doesn't know.
  ///
  /// A format is a number, and includes all lower ones. Each is named after one feature that it
  /// added, but may have added others. From old to new, they are `IDS`, `CLUSTER`, `JOBS`,
  /// `RECORDS`, `INDEXES`, `MOVES`, and `RELEASE_05` onwards. Every cluster has at least
  /// [FeatureFormat#IDS].
  ///
  /// Some commands need a newer format only if they use a newer option, such as erasure coding. For
  /// `AcceptJob`, the cases test the newest options first. A command that wraps another needs the
  /// higher of their two formats.
  public static int requiredFormat(CatalogCommand<?> command) {
    if (command instanceof CatalogCommand.CreateBucket(_, StoragePolicy.Erasure _)
        || command instanceof CatalogCommand.SetBucketPolicy(_, StoragePolicy.Erasure _, _)) {
      return FeatureFormat.RECORDS;
    }
    return switch (command) {
      case CatalogCommand.CreateBucket _,
          CatalogCommand.DeleteBucket _,
          CatalogCommand.AddDeleteMarker _,
          CatalogCommand.DestroyVersion _,
          CatalogCommand.CopyVersion _,
          CatalogCommand.CreateVolume _,
          CatalogCommand.SealVolume _,
          CatalogCommand.ForgetChunks _,
          CatalogCommand.CondemnChunks _,
          CatalogCommand.RewrapKeys _,
          CatalogCommand.ReuseResult _,
          CatalogCommand.RecordTasks _,
          CatalogCommand.PublishJob _,
          CatalogCommand.EndJob _,
          CatalogCommand.RetryJob _,
          CatalogCommand.ForgetJob _,
          CatalogCommand.ImportVersion _,
          CatalogCommand.Touch _ ->
          FeatureFormat.IDS;
      case CatalogCommand.PublishFiles publish ->
          publish.removals().isEmpty() ? FeatureFormat.IDS : FeatureFormat.INDEXES;
      case CatalogCommand.CommitVersion commit ->
          commit.stored().details().equals(ObjectDetails.NONE)
              ? FeatureFormat.IDS
              : FeatureFormat.RECORDS;
      case CatalogCommand.AcceptJob accept when accept.spec().program().isExactCommand() ->
          FeatureFormat.RELEASE_09;
      case CatalogCommand.AcceptJob accept when needsRelease08(accept.spec().program()) ->
          FeatureFormat.RELEASE_08;
      case CatalogCommand.RestoreJob restore when needsRelease08(restore.job().spec().program()) ->
          FeatureFormat.RELEASE_08;
      case CatalogCommand.AcceptJob accept when accept.spec().options().protectsFiles() ->
          FeatureFormat.RELEASE_07;
      case CatalogCommand.AcceptJob accept
          when accept.spec().program().settings().needsRelease06() ->
          FeatureFormat.RELEASE_06;
      case CatalogCommand.AcceptJob accept
          when accept.spec().program().settings().needsRelease05() ->
          FeatureFormat.RELEASE_05;
      case CatalogCommand.AcceptJob accept
          when accept.spec().program().settings().needsRelease04()
              || accept.spec().program().runsScript() ->
          FeatureFormat.MOVES;
      case CatalogCommand.AcceptJob accept
          when accept.spec().program().settings().needsRelease03()
              || accept.spec().program().isQuery() ->
          FeatureFormat.INDEXES;
      case CatalogCommand.AcceptJob accept ->
          accept.spec().program().extended() ? FeatureFormat.RECORDS : FeatureFormat.IDS;
      case CatalogCommand.SetLease _,
          CatalogCommand.SetBucketPolicy _,
          CatalogCommand.ChangeVolume _,
          CatalogCommand.SetRegistry _ ->
          FeatureFormat.CLUSTER;
      case ObjectCommand.MoveFolder _ -> FeatureFormat.RELEASE_08;
      case ObjectCommand.Move _ -> FeatureFormat.MOVES;
      case ObjectCommand.Import<?> _ -> FeatureFormat.INDEXES;
      case CatalogCommand.ChangeRecords _, CatalogCommand.ReplaceChunks _, ObjectCommand<?> _ ->
          FeatureFormat.RECORDS;
      case CatalogCommand.IndexJobs _,
          CatalogCommand.CountUsage _,
          CatalogCommand.RedactJob _,
          CatalogCommand.ReplaceOutputs _ ->
          FeatureFormat.INDEXES;
      case CatalogCommand.RestoreJob restore ->
          restore.job().spec().options().overwrite().isPresent()
              ? FeatureFormat.RELEASE_07
              : FeatureFormat.RELEASE_05;
      case CatalogCommand.RequireFormat(int format) -> Math.max(FeatureFormat.MOVES, format);
      case CatalogCommand.WithRecords<?> with ->
          Math.max(FeatureFormat.RECORDS, requiredFormat(with.command()));
      case IfReplaceable<?> guarded when guarded.command() instanceof CatalogCommand.RetryJob ->
          FeatureFormat.RELEASE_08;
      case IfReplaceable<?> _, PublishStep _ -> FeatureFormat.RELEASE_07;
      case CatalogCommand.IfCurrent<?> condition ->
          Math.max(FeatureFormat.RECORDS, requiredFormat(condition.command()));
      case CatalogCommand.Fenced<?> fenced ->
          Math.max(FeatureFormat.JOBS, requiredFormat(fenced.command()));
    };
  }

  private static boolean needsRelease08(Program program) {
    return program.isUnsplitCommand() || program.settings().needsRelease08();
  }

  /// Encodes a command for inclusion in an entry. This runs on the thread of the command's caller.
  public static byte[] encode(CommandId id, CatalogCommand<?> command) {
    return CommandCodec.write(id, command).toByteArray();
  }

  /// Builds the bytes of a `LogEntry`. The protobuf fields are written by hand, because the
  /// commands are encoded already.
  ///
  /// @param time has up to two values. `millis` is the timestamp of the entry's changes. The
  ///   optional `earliestMillis` is a lower bound on the true time, in case the clock is ahead, and
  ///   decides whether locks have expired
  public static byte[] entry(EntryTime time, List<byte[]> commands, int format) {
    long timeMillis = time.millis();
    OptionalLong earliest = time.earliestMillis();
    int size = CodedOutputStream.computeUInt64Size(LogEntry.TIME_MILLIS_FIELD_NUMBER, timeMillis);
    for (byte[] command : commands) {
      size += CodedOutputStream.computeByteArraySize(LogEntry.COMMANDS_FIELD_NUMBER, command);
    }
    size += CodedOutputStream.computeUInt32Size(LogEntry.FORMAT_FIELD_NUMBER, format);
    if (earliest.isPresent()) {
      size +=
          CodedOutputStream.computeUInt64Size(
              LogEntry.EARLIEST_MILLIS_FIELD_NUMBER, earliest.getAsLong());
    }
    byte[] entry = new byte[size];
    CodedOutputStream out = CodedOutputStream.newInstance(entry);
    try {
      out.writeUInt64(LogEntry.TIME_MILLIS_FIELD_NUMBER, timeMillis);
      for (byte[] command : commands) {
        out.writeByteArray(LogEntry.COMMANDS_FIELD_NUMBER, command);
      }
      out.writeUInt32(LogEntry.FORMAT_FIELD_NUMBER, format);
      if (earliest.isPresent()) {
        out.writeUInt64(LogEntry.EARLIEST_MILLIS_FIELD_NUMBER, earliest.getAsLong());
      }
      out.checkNoSpaceLeft();
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
    return entry;
  }

  /// A decoded log entry.
  ///
  /// @param ids the commands' ids, or an empty list if the commands aren't deduplicated
  /// @param format the feature format, which selects the rules for executing the commands
  public record Entry(
      EntryTime time, List<CatalogCommand<?>> commands, List<CommandId> ids, int format) {
    public Entry {
      commands = List.copyOf(commands);
      ids = List.copyOf(ids);
      Check.that(
          ids.isEmpty() || ids.size() == commands.size(),
          "%d commands with %d ids",
          commands.size(),
          ids.size());
    }

    /// Creates an entry with a single timestamp, which is used both to date its changes and to
    /// check locks.
    public Entry(
        long timeMillis, List<CatalogCommand<?>> commands, List<CommandId> ids, int format) {
      this(EntryTime.of(timeMillis), commands, ids, format);
    }
  }

  /// Decodes an entry.
  ///
  /// @throws MillraceException HOME_VERSION when a newer version wrote it, CORRUPT_LOG when it
  ///   can't be read
  public static Entry read(byte[] bytes) {
    try {
      LogEntry message = LogEntry.parseFrom(bytes);
      requireSupportedFormat(message.getFormat());
      List<CatalogCommand<?>> commands = new ArrayList<>(message.getCommandsCount());
      List<CommandId> ids = new ArrayList<>(message.getCommandsCount());
      for (Command command : message.getCommandsList()) {
        commands.add(CommandCodec.read(command));
        CommandCodec.id(command).ifPresent(ids::add);
      }
      OptionalLong earliest =
          message.hasEarliestMillis()
              ? OptionalLong.of(message.getEarliestMillis())
              : OptionalLong.empty();
      return new Entry(
          new EntryTime(message.getTimeMillis(), earliest), commands, ids, message.getFormat());
    } catch (InvalidProtocolBufferException e) {
      throw unreadable(e);
    }
  }

  /// Checks that this release knows an entry's format, without decoding the commands.
  ///
  /// @throws MillraceException as [#read]
  public static void requireSupportedFormat(byte[] bytes) {
    requireSupportedFormat((int) readNumberField(bytes, LogEntry.FORMAT_FIELD_NUMBER));
  }

  private static void requireSupportedFormat(int format) {
    if (Integer.compareUnsigned(format, FORMAT) > 0) {
      throw ValueCodec.newerReleaseError("a log entry of format " + format);
    }
  }

  /// Reads an entry's time, without decoding the commands.
  public static long timeMillis(byte[] bytes) {
    return readNumberField(bytes, LogEntry.TIME_MILLIS_FIELD_NUMBER);
  }

  /// Returns a numeric protobuf field of an entry, or 0 if it is absent.
  private static long readNumberField(byte[] bytes, int field) {
    try {
      CodedInputStream in = CodedInputStream.newInstance(bytes);
      for (int tag = in.readTag(); tag != 0; tag = in.readTag()) {
        if (WireFormat.getTagFieldNumber(tag) == field) {
          return in.readUInt64();
        }
        in.skipField(tag);
      }
      return 0;
    } catch (IOException e) {
      throw unreadable(e);
    }
  }

  private static MillraceException unreadable(IOException cause) {
    return new MillraceException(
        ErrorCode.CORRUPT_LOG,
        "catalog log: an entry can't be read: restore with 'millrace catalog restore'",
        cause);
  }
}
