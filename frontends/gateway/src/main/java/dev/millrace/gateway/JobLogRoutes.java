package dev.millrace.gateway;

import dev.millrace.client.Files;
import dev.millrace.client.JobLogReader;
import dev.millrace.client.Jobs;
import dev.millrace.client.LogLine;
import dev.millrace.client.api.ApiNames;
import dev.millrace.client.api.TaskJson;
import dev.millrace.gateway.RouteSchema.Body;
import dev.millrace.gateway.RouteSchema.ResponseSchema;
import dev.millrace.gateway.schema.JobSchemas;
import dev.millrace.http.Exchange;
import dev.millrace.model.JobId;
import dev.millrace.model.TaskId;
import java.io.BufferedOutputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.io.UncheckedIOException;
import java.util.List;
import java.util.Map;
import java.util.OptionalLong;
import java.util.function.Consumer;

/// The route that streams a job's log. It reads with the caller's own permissions.
record JobLogRoutes(Jobs jobs, Files files) {
  static final List<CustomRoute<JobLogRoutes>> ROUTES =
      List.of(
          RouteSchema.of(
                  "get-job-logs",
                  "GET /jobs/{job}/logs",
                  "Reads what a job's tasks write to standard error")
              .query("task", String.class, "Only this task")
              .query("follow", boolean.class, "Keeps streaming until the job has ended")
              .responds(
                  ResponseSchema.of(
                      200,
                      "The log lines. Empty lines keep the connection alive",
                      Body.lines(JobSchemas.LogLine.class)))
              .handledBy(JobLogRoutes::stream));

  private void stream(Exchange exchange, Map<String, String> path) {
    JobId id = JobRoutes.job(path);
    boolean follow = exchange.query().flag("follow");
    var reader =
        new JobLogReader(jobs, files, id, exchange.query().optional("task").map(TaskId::parse));
    exchange.respond(
        200,
        JobRoutes.resultHeaders(ApiNames.LINES),
        OptionalLong.empty(),
        body -> {
          try {
            send(reader, follow, new BufferedOutputStream(body));
          } catch (UncheckedIOException e) {
            throw e.getCause();
          }
        });
  }

  private static void send(JobLogReader reader, boolean follow, OutputStream out)
      throws IOException {
    Consumer<LogLine> sink = line -> writeLine(out, TaskJson.of(line).bytes());
    if (follow) {
      reader.follow(sink, () -> keepAlive(out));
    } else {
      reader.read(sink);
    }
    out.flush();
  }

  /// Sends an empty line to keep the connection open. Returns false if the caller has disconnected.
  private static boolean keepAlive(OutputStream out) {
    try {
      out.write('\n');
      out.flush();
      return true;
    } catch (IOException _) {
      return false;
    }
  }

  private static void writeLine(OutputStream out, byte[] line) {
    try {
      out.write(line);
      out.write('\n');
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }
}
