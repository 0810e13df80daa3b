package dev.millrace.client.remote;

import dev.millrace.base.Batcher;
import dev.millrace.base.Check;
import dev.millrace.base.ErrorCode;
import dev.millrace.base.MillraceException;
import dev.millrace.base.Waits;
import dev.millrace.client.api.ErrorJson;
import dev.millrace.client.api.FileChange;
import dev.millrace.client.api.JsonObject;
import dev.millrace.http.client.Call;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Semaphore;
import java.util.function.Supplier;

/// Combines the file changes of concurrent callers into `POST /file-changes` requests. Each caller
/// gets the result or the failure of its own change. Thread-safe.
///
/// A node of release 0.8 lacks that route. Once a node has refused a request as invalid, which it
/// does before it executes any change, each change is sent in a request of its own.
final class ChangeBatches {
  /// Space in a request for the JSON around the changes.
  private static final int ENVELOPE_BYTES = 1024;

  private static final Batcher.Bounds BOUNDS =
      new Batcher.Bounds(
          FileChange.MAX_PER_REQUEST,
          FileChange.MAX_REQUEST_BYTES - ENVELOPE_BYTES,
          Duration.ofMillis(200));

  /// The limit on concurrent requests without batches, each of which needs its own connection.
  private static final int MAX_SINGLE_REQUESTS = 16;

  private final NodeDispatcher api;
  private final Batcher<NodeDispatcher, JsonObject, Optional<List<JsonObject>>> batcher =
      new Batcher<>(BOUNDS, this::send);
  private final Semaphore singleRequests = new Semaphore(MAX_SINGLE_REQUESTS, true);
  private volatile boolean refused;

  ChangeBatches(NodeDispatcher api) {
    this.api = api;
  }

  /// Makes a change, and returns what [FileChange#applyTo] returned on the node.
  ///
  /// @param singleRequest makes the same change through its own route
  JsonObject execute(FileChange change, Supplier<JsonObject> singleRequest) {
    try {
      Optional<JsonObject> result = refused ? Optional.empty() : executeInBatch(change);
      if (result.isPresent()) {
        return result.get();
      }
      singleRequests.acquire();
    } catch (InterruptedException e) {
      throw Waits.interrupted(
          "change of a file: interrupted: check whether it was made, then try again", e);
    }
    try {
      return singleRequest.get();
    } finally {
      singleRequests.release();
    }
  }

  /// Returns empty if the node refused the batch without executing it.
  private Optional<JsonObject> executeInBatch(FileChange change) throws InterruptedException {
    JsonObject json = change.toJson();
    var added = batcher.add(api, json, json.bytes().length);
    try {
      return added.outcome().get().map(results -> resultOrThrow(results.get(added.index())));
    } catch (ExecutionException e) {
      throw e.getCause() instanceof RuntimeException cause ? cause : new IllegalStateException(e);
    }
  }

  private static JsonObject resultOrThrow(JsonObject entry) {
    if (entry.has("error")) {
      throw ErrorJson.error(entry.object("error"));
    }
    return entry.has("version") ? entry.object("version") : entry;
  }

  private Optional<List<JsonObject>> send(NodeDispatcher node, List<JsonObject> changes) {
    JsonObject response;
    try {
      response =
          node.json(
              Call.of("POST", ApiClient.path("file-changes")),
              new JsonObject().withObjects("changes", changes, it -> it));
    } catch (MillraceException e) {
      if (e.code() != ErrorCode.INVALID_ARGUMENT) {
        throw e;
      }
      refused = true;
      return Optional.empty();
    }
    List<JsonObject> results = response.objects("results", it -> it);
    Check.that(
        results.size() == changes.size(), "%d results of %d", results.size(), changes.size());
    return Optional.of(results);
  }
}
