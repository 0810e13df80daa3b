package dev.millrace.client.api;

import dev.millrace.model.JobSpread;
import dev.millrace.model.NodeId;
import dev.millrace.model.NodeWork;
import dev.millrace.model.TaskId;
import dev.millrace.model.task.AttemptId;
import dev.millrace.model.task.JobHistory;
import dev.millrace.model.task.ResourceUsage;
import dev.millrace.model.task.TaskAttempt;

/// Converts task attempts and per-node job statistics to and from JSON. Each `of` method writes one
/// type, and the method after it reads that type.
public final class WorkJson {
  private WorkJson() {}

  /// Writes one page of a job's task attempts. `next` is the index at which the next page begins.
  /// It isn't read back, because [JobHistory] computes it from the attempts.
  public static JsonObject of(JobHistory page) {
    JsonObject json = new JsonObject();
    if (page.usage().isKnown()) {
      json.with(
          "usage",
          new JsonObject()
              .with("cpuMicros", page.usage().cpuMicros())
              .with("peakMemoryBytes", page.usage().peakMemoryBytes()));
    }
    return json.withObjects("attempts", page.attempts(), WorkJson::of)
        .withObjects("nodes", page.nodes(), WorkJson::of)
        .withOptional("next", page.next().map(Integer::longValue));
  }

  public static JobHistory history(JsonObject json) {
    return new JobHistory(
        json.objects("attempts", WorkJson::attempt),
        json.objects("nodes", WorkJson::work),
        json.has("usage") ? usage(json.object("usage")) : ResourceUsage.NONE);
  }

  private static ResourceUsage usage(JsonObject json) {
    return new ResourceUsage(json.number("cpuMicros"), json.number("peakMemoryBytes"));
  }

  /// Writes how a job's tasks are distributed over the nodes. `waiting` is a sentence that says why
  /// the job is waiting, and `restriction` is one that says which workers can run it.
  static JsonObject of(JobSpread spread) {
    return new JsonObject()
        .withObjects("nodes", spread.nodes(), WorkJson::of)
        .with("slots", spread.slots())
        .withOptional("waiting", spread.waiting())
        .withOptional("restriction", spread.restriction());
  }

  static JobSpread spread(JsonObject json) {
    return new JobSpread(
        json.objects("nodes", WorkJson::work),
        json.integer("slots"),
        json.optionalText("waiting"),
        json.optionalText("restriction"));
  }

  /// Writes one execution of a task. `epoch` and `number` together are its id, and `local` says
  /// whether the node that ran it also stores most of its input.
  private static JsonObject of(TaskAttempt attempt) {
    return new JsonObject()
        .with("index", attempt.index())
        .with("epoch", attempt.id().epoch())
        .with("number", attempt.id().number())
        .with("task", attempt.task().toString())
        .with("inputOffset", attempt.inputOffset())
        .with("inputBytes", attempt.inputBytes())
        .with("node", attempt.node().toString())
        .with("slot", attempt.slot())
        .with("local", attempt.local())
        .with("startedMillis", attempt.startedMillis())
        .with("elapsedMillis", attempt.elapsedMillis())
        .with("cause", attempt.cause().name())
        .with("outcome", attempt.outcome().name())
        .with("detail", attempt.detail());
  }

  private static TaskAttempt attempt(JsonObject json) {
    return new TaskAttempt(
        json.integer("index"),
        new AttemptId(json.number("epoch"), json.number("number")),
        json.parsed("task", TaskId::parse),
        json.number("inputOffset"),
        json.number("inputBytes"),
        json.parsed("node", NodeId::parse),
        json.integer("slot"),
        json.flag("local"),
        json.number("startedMillis"),
        json.number("elapsedMillis"),
        JobJson.parseEnum("cause", json.text("cause"), TaskAttempt.Cause.values()),
        JobJson.parseEnum("outcome", json.text("outcome"), TaskAttempt.Outcome.values()),
        json.text("detail"));
  }

  private static JsonObject of(NodeWork work) {
    return new JsonObject()
        .with("node", work.node().toString())
        .with("attempts", work.attempts())
        .with("running", work.running())
        .with("finished", work.finished())
        .with("inputBytes", work.inputBytes())
        .with("localBytes", work.localBytes())
        .with("busyMillis", work.busyMillis());
  }

  private static NodeWork work(JsonObject json) {
    return new NodeWork(
        json.parsed("node", NodeId::parse),
        json.integer("attempts"),
        json.integer("running"),
        json.integer("finished"),
        json.number("inputBytes"),
        json.number("localBytes"),
        json.number("busyMillis"));
  }
}
