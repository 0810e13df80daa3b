package dev.millrace.wire.task;

import static dev.millrace.wire.catalog.ValueCodec.optional;

import dev.millrace.model.TaskId;
import dev.millrace.model.task.AttemptId;
import dev.millrace.model.task.LogRequest;
import dev.millrace.model.task.RunningTask;
import dev.millrace.model.task.TaskLog;
import dev.millrace.wire.catalog.ValueCodec;
import dev.millrace.wire.peer.Codec;
import dev.millrace.wire.proto.TaskProto;
import java.util.HashMap;
import java.util.Map;
import java.util.TreeMap;

/// The request and the response of [WorkerCalls#RUNNING] as Protocol Buffers.
final class RunningTaskCodec {
  static final Codec<WorkerCalls.TasksRequest> REQUEST =
      Codec.of(
          TaskProto.TasksRequest.parser(),
          RunningTaskCodec::writeRequest,
          RunningTaskCodec::readRequest);

  static final Codec<RunningTask> TASK =
      Codec.of(TaskProto.RunningTask.parser(), RunningTaskCodec::write, RunningTaskCodec::read);

  private RunningTaskCodec() {}

  private static TaskProto.TasksRequest writeRequest(WorkerCalls.TasksRequest request) {
    var message =
        TaskProto.TasksRequest.newBuilder()
            .setJob(ValueCodec.write(request.job().value()))
            .setMaxLogBytes(request.logs().maxBytes())
            .setStdout(request.logs().stdout());
    request
        .logs()
        .offsets()
        .forEach((attempt, offset) ->
            message.addOffsets(
                TaskProto.TasksRequest.Offset.newBuilder()
                    .setAttempt(RequestCodec.write(attempt))
                    .setOffset(offset)));
    return message.build();
  }

  private static WorkerCalls.TasksRequest readRequest(TaskProto.TasksRequest message) {
    Map<AttemptId, Long> offsets = new HashMap<>();
    message
        .getOffsetsList()
        .forEach(one -> offsets.put(RequestCodec.read(one.getAttempt()), one.getOffset()));
    return new WorkerCalls.TasksRequest(
        ValueCodec.jobId(message.getJob()),
        new LogRequest(message.getMaxLogBytes(), offsets, message.getStdout()));
  }

  private static TaskProto.RunningTask write(RunningTask task) {
    var message =
        TaskProto.RunningTask.newBuilder()
            .setAttempt(RequestCodec.write(task.id()))
            .setStage(task.task().stage())
            .setTask(task.task().task())
            .setTried(task.attempt())
            .setNode(ValueCodec.write(task.node().value()))
            .setInput(task.input())
            .setElapsedMillis(task.elapsedMillis())
            .setLogOffset(task.log().offset())
            .setLog(ValueCodec.write(task.log().bytes()))
            .putAllLogInputs(task.log().inputs());
    task.load()
        .ifPresent(load ->
            message.setLoad(
                TaskProto.RunningTask.Load.newBuilder()
                    .setCpuMillis(load.cpuMillis())
                    .setCpuPercent(load.cpuPercent())
                    .setMemoryBytes(load.memoryBytes())));
    return message.build();
  }

  private static RunningTask read(TaskProto.RunningTask message) {

    return new RunningTask(
        RequestCodec.read(message.getAttempt()),
        new TaskId(message.getStage(), message.getTask()),
        message.getTried(),
        ValueCodec.nodeId(message.getNode()),
        message.getInput(),
        message.getElapsedMillis(),
        optional(
            message.hasLoad(),
            message.getLoad(),
            load ->
                new RunningTask.Load(
                    load.getCpuMillis(), load.getCpuPercent(), load.getMemoryBytes())),
        new TaskLog(
            message.getLogOffset(),
            ValueCodec.read(message.getLog()),
            new TreeMap<>(message.getLogInputsMap())));
  }
}
