package dev.millrace.gateway;

import dev.millrace.base.Id128;
import dev.millrace.client.Plans;
import dev.millrace.client.api.JsonObject;
import dev.millrace.client.api.PlanJson;
import dev.millrace.client.api.VersionJson;
import dev.millrace.client.operation.Operation;
import dev.millrace.gateway.schema.FileSchemas;
import java.util.List;
import java.util.function.Supplier;

/// The routes through which a client uploads a file's chunks directly to storage nodes. A write
/// plan is the gateway's record of one such upload: the client asks where to put each chunk,
/// reports any that failed, and finally commits or aborts the plan. [ObjectRoutes] creates the
/// plans.
final class PlanRoutes {
  static final List<CustomRoute<PlanRoutes>> ROUTES =
      List.of(
          RouteSchema.of("place-chunk", "POST /plans/{plan}/place", "Allocates storage for a chunk")
              .takes(FileSchemas.PlaceChunk.class)
              .responds(FileSchemas.PlacedChunk.class)
              .handledBy(step(PlanRoutes::place)),
          RouteSchema.of("fail-chunk", "POST /plans/{plan}/failed", "Releases a chunk allocation")
              .takes(FileSchemas.FailedChunk.class)
              .responds(Operation.None.class)
              .handledBy(step(PlanRoutes::failed)),
          RouteSchema.of(
                  "commit-plan",
                  "POST /plans/{plan}/commit",
                  "Commits the uploaded chunks as a new version")
              .takes(FileSchemas.Commit.class)
              .responds(FileSchemas.Version.class)
              .handledBy(step(PlanRoutes::commit)),
          RouteSchema.of(
                  "abort-plan", "POST /plans/{plan}/abort", "Aborts a plan and frees its chunks")
              .responds(Operation.None.class)
              .handledBy(step((routes, plan, _) -> routes.abort(plan))));

  private interface Step {
    JsonObject run(PlanRoutes routes, Id128 plan, JsonObject body);
  }

  private final Supplier<Plans> plans;

  PlanRoutes(Supplier<Plans> plans) {
    this.plans = plans;
  }

  private static CustomRoute.Handler<PlanRoutes> step(Step step) {
    return (routes, exchange, path) -> {
      Id128 plan = Id128.parse(path.getOrDefault("plan", ""));
      Json.respond(exchange, step.run(routes, plan, Json.read(exchange, Json.REQUEST_BYTES)));
    };
  }

  private JsonObject place(Id128 plan, JsonObject body) {
    return PlanJson.of(plans.get().place(plan, PlanJson.position(body), PlanJson.avoid(body)));
  }

  private JsonObject failed(Id128 plan, JsonObject body) {
    plans.get().failed(plan, PlanJson.chunk(body), PlanJson.reasons(body));
    return new JsonObject();
  }

  private JsonObject commit(Id128 plan, JsonObject body) {
    return VersionJson.of(plans.get().commit(plan, body.text("md5")));
  }

  private JsonObject abort(Id128 plan) {
    plans.get().abort(plan);
    return new JsonObject();
  }
}
