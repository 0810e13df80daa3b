package dev.millrace.wire.catalog;

import com.google.protobuf.ByteString;
import dev.millrace.base.Id128;
import dev.millrace.model.NodeId;
import dev.millrace.model.NodeWork;
import dev.millrace.model.TaskId;
import dev.millrace.model.task.AttemptId;
import dev.millrace.model.task.JobHistory;
import dev.millrace.model.task.ResourceUsage;
import dev.millrace.model.task.TaskAttempt;
import dev.millrace.wire.proto.Answer;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.DataInput;
import java.io.DataInputStream;
import java.io.DataOutput;
import java.io.DataOutputStream;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.ArrayList;
import java.util.List;

/// Encodes a job's history, which lists its task attempts and the work that each node did. The same
/// form is used in the Raft log, the catalog's tables and responses. It avoids protobuf because
/// every job writes a history, and a CLI command would have to load more protobuf descriptors.
///
/// ```
/// history  | count 4 | attempts ... | count 4 | nodes ... |      no bytes when both counts are 0
/// attempt  | index 4 | epoch 8 | number 8 | stage 4 | task 4 | offset 8 | bytes 8 | node 16 |
///          | slot 4 | local 1 | started 8 | elapsed 8 | cause | outcome | detail |
/// node     | id 16 | attempts 4 | running 4 | finished 4 | bytes 8 | local bytes 8 | busy 8 |
/// usage    | CPU microseconds 8 | peak memory 8 |      optional, after the nodes; since format 12
/// ```
///
/// Sizes are in bytes, and numbers are big-endian. Cause, outcome and detail are strings, as
/// written by [DataOutput#writeUTF].
public final class HistoryCodec {
  private HistoryCodec() {}

  public static byte[] write(JobHistory history) {
    if (history.isEmpty()) {
      return new byte[0];
    }
    ByteArrayOutputStream bytes = new ByteArrayOutputStream();
    try (DataOutputStream out = new DataOutputStream(bytes)) {
      out.writeInt(history.attempts().size());
      for (TaskAttempt attempt : history.attempts()) {
        write(attempt, out);
      }
      out.writeInt(history.nodes().size());
      for (NodeWork work : history.nodes()) {
        write(work, out);
      }
      if (history.usage().isKnown()) {
        out.writeLong(history.usage().cpuMicros());
        out.writeLong(history.usage().peakMemoryBytes());
      }
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
    return bytes.toByteArray();
  }

  private static void write(TaskAttempt attempt, DataOutput out) throws IOException {
    out.writeInt(attempt.index());
    out.writeLong(attempt.id().epoch());
    out.writeLong(attempt.id().number());
    out.writeInt(attempt.task().stage());
    out.writeInt(attempt.task().task());
    out.writeLong(attempt.inputOffset());
    out.writeLong(attempt.inputBytes());
    write(attempt.node(), out);
    out.writeInt(attempt.slot());
    out.writeBoolean(attempt.local());
    out.writeLong(attempt.startedMillis());
    out.writeLong(attempt.elapsedMillis());
    out.writeUTF(attempt.cause().name());
    out.writeUTF(attempt.outcome().name());
    out.writeUTF(attempt.detail());
  }

  private static void write(NodeWork work, DataOutput out) throws IOException {
    write(work.node(), out);
    out.writeInt(work.attempts());
    out.writeInt(work.running());
    out.writeInt(work.finished());
    out.writeLong(work.inputBytes());
    out.writeLong(work.localBytes());
    out.writeLong(work.busyMillis());
  }

  private static void write(NodeId node, DataOutput out) throws IOException {
    out.writeLong(node.value().high());
    out.writeLong(node.value().low());
  }

  /// Reads what [#write(JobHistory)] wrote.
  ///
  /// @throws MillraceException CORRUPT_CATALOG
  public static JobHistory read(byte[] bytes) {
    if (bytes.length == 0) {
      return JobHistory.NONE;
    }
    try (DataInputStream in = new DataInputStream(new ByteArrayInputStream(bytes))) {
      List<TaskAttempt> attempts = new ArrayList<>();
      for (int left = in.readInt(); left > 0; left--) {
        attempts.add(attempt(in));
      }
      List<NodeWork> nodes = new ArrayList<>();
      for (int left = in.readInt(); left > 0; left--) {
        nodes.add(
            new NodeWork(
                node(in),
                in.readInt(),
                in.readInt(),
                in.readInt(),
                in.readLong(),
                in.readLong(),
                in.readLong()));
      }
      return new JobHistory(
          attempts,
          nodes,
          in.available() > 0
              ? new ResourceUsage(in.readLong(), in.readLong())
              : ResourceUsage.NONE);
    } catch (IOException | IllegalArgumentException | IllegalStateException e) {
      throw ValueCodec.corrupt("the attempts of a job can't be read", e);
    }
  }

  static JobHistory read(ByteString field) {
    return read(field.toByteArray());
  }

  private static TaskAttempt attempt(DataInput in) throws IOException {
    return new TaskAttempt(
        in.readInt(),
        new AttemptId(in.readLong(), in.readLong()),
        new TaskId(in.readInt(), in.readInt()),
        in.readLong(),
        in.readLong(),
        node(in),
        in.readInt(),
        in.readBoolean(),
        in.readLong(),
        in.readLong(),
        TaskAttempt.Cause.valueOf(in.readUTF()),
        TaskAttempt.Outcome.valueOf(in.readUTF()),
        in.readUTF());
  }

  private static NodeId node(DataInput in) throws IOException {
    return new NodeId(new Id128(in.readLong(), in.readLong()));
  }

  static ByteString field(JobHistory history) {
    return ByteString.copyFrom(write(history));
  }

  static ResultEncoding<JobHistory> encoding() {
    return new ResultEncoding<>(
        Answer.KindCase.HISTORY,
        (answer, history) -> answer.setHistory(field(history)),
        answer -> read(answer.getHistory()));
  }
}
