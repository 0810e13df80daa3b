package dev.millrace.gateway;

import dev.millrace.client.access.Permission;
import dev.millrace.client.api.ApiNames;
import dev.millrace.client.operation.Operation;
import dev.millrace.client.operation.RecordJson;
import dev.millrace.gateway.RouteSchema.Body;
import dev.millrace.gateway.RouteSchema.ResponseSchema;
import dev.millrace.gateway.schema.AdminSchemas;
import dev.millrace.gateway.schema.JsonSchemas;
import dev.millrace.http.Route;
import java.util.List;
import java.util.Locale;
import java.util.regex.Pattern;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.ArrayNode;
import tools.jackson.databind.node.JsonNodeFactory;
import tools.jackson.databind.node.ObjectNode;

/// Generates the OpenAPI 3.1 document that describes the HTTP API. There are two kinds of route:
///
/// - A route that is generated from an `Operation`, which declares an API call with a request
///   record and a response record. Its schemas are derived from those records.
/// - A custom route, which has a hand-written handler. Its schemas come from its [RouteSchema].
final class OpenApi {
  /// Matches a variable in a path template, such as `{name}` in `/rules/{name}`.
  private static final Pattern VARIABLE = Pattern.compile("\\{(\\w+)}");

  private final JsonSchemas requestSchemas = JsonSchemas.forRequests();
  private final JsonSchemas responseSchemas = JsonSchemas.forResponses();
  private final JsonSchemas customRouteSchemas = JsonSchemas.forCodecs();

  private OpenApi() {}

  static byte[] describe(List<ApiRoute> routes) {
    return RecordJson.bytes(new OpenApi().document(routes));
  }

  private ObjectNode document(List<ApiRoute> routes) {
    ObjectNode root = object().put("openapi", "3.1.0");
    root.putObject("info").put("title", "Millrace").put("version", "1");
    root.putArray("security").addObject().putArray("bearer");
    ObjectNode components = root.putObject("components");
    components
        .putObject("securitySchemes")
        .putObject("bearer")
        .put("type", "http")
        .put("scheme", "bearer");
    addJson(
        components.putObject("responses").putObject("failure").put("description", "A failure"),
        customRouteSchemas.of(AdminSchemas.Failure.class));
    ObjectNode paths = root.putObject("paths");
    for (ApiRoute route : routes) {
      paths
          .withObjectProperty(route.route().template())
          .set(lowerCase(route.route().method()), describe(route));
    }
    return root;
  }

  private ObjectNode describe(ApiRoute entry) {
    ObjectNode item =
        switch (entry) {
          case ApiRoute.OfOperation it -> describe(it.route(), it.declared());
          case ApiRoute.Custom it -> describe(it.schema());
        };
    item.put("x-permission", lowerCase(entry.permission().name()));
    // An empty `security` array exempts the route from the document's bearer token requirement.
    if (entry.permission() == Permission.ANYONE) {
      item.putArray("security");
    }
    item.withObjectProperty("responses")
        .putObject("default")
        .put("$ref", "#/components/responses/failure");
    return item;
  }

  private ObjectNode describe(Route route, Operation<?, ?> operation) {
    ObjectNode item =
        object().put("operationId", operation.name()).put("summary", operation.summary());
    // `request` starts with all fields of the request record. `extractParameter` removes those that
    // are sent in the path or the query, and the remaining fields form the body.
    ObjectNode request = requestSchemas.of(operation.request());
    ArrayNode parameters = item.putArray("parameters");
    variables(route.template())
        .forEach(name -> parameters.add(extractParameter(name, "path", request)));
    route.parameters().stream()
        .sorted()
        .forEach(name -> parameters.add(extractParameter(name, "query", request)));
    if (operation.hasBody()) {
      addJson(item.putObject("requestBody"), request);
    }
    ObjectNode responses = item.putObject("responses");
    if (operation.answer() == Operation.NoContent.class) {
      responses.putObject("204").put("description", "Done");
    } else {
      addJson(
          responses.putObject("200").put("description", "Done"),
          responseSchemas.of(operation.answer()));
    }
    return item;
  }

  private ObjectNode describe(RouteSchema route) {
    ObjectNode item = object().put("operationId", route.name()).put("summary", route.summary());
    ArrayNode parameters = item.putArray("parameters");
    variables(route.template())
        .forEach(name -> parameters.add(parameter(name, "path", /* required= */ true, string())));
    for (RouteSchema.Parameter it : route.parameters()) {
      parameters.add(
          parameter(
                  it.name(),
                  lowerCase(it.location().name()),
                  it.required(),
                  customRouteSchemas.of(it.type()))
              .put("description", it.meaning()));
    }
    if (!route.requests().isEmpty()) {
      // `requests()` lists the forms that the body may have. The body is optional if any form isn't
      // JSON, since raw content, such as a file, may be empty.
      boolean required = route.requests().stream().allMatch(body -> body.json().isPresent());
      addBodies(item.putObject("requestBody").put("required", required), route.requests());
    }
    ObjectNode responses = item.putObject("responses");
    for (ResponseSchema responseSchema : route.responses()) {
      ObjectNode response =
          responses
              .putObject(Integer.toString(responseSchema.status()))
              .put("description", responseSchema.meaning());
      for (String name : responseSchema.headers()) {
        response.withObjectProperty("headers").putObject(name).set("schema", string());
      }
      addBodies(response, responseSchema.bodies());
    }
    return item;
  }

  /// Adds the content of a request or response. Bodies with the same media type become
  /// alternatives.
  private void addBodies(ObjectNode owner, List<Body> bodies) {
    for (String mediaType : bodies.stream().map(Body::mediaType).distinct().toList()) {
      List<ObjectNode> choices =
          bodies.stream().filter(it -> it.mediaType().equals(mediaType)).map(this::schema).toList();
      ObjectNode schema = object();
      if (choices.size() == 1) {
        schema.setAll(choices.getFirst());
      } else {
        schema.putArray("anyOf").addAll(choices);
      }
      owner.withObjectProperty("content").putObject(mediaType).set("schema", schema);
    }
  }

  /// Returns the schema of one form of body: a string for text or binary data, and otherwise the
  /// schema of its JSON record. OpenAPI 3.1 can't express JSON Lines (`ApiNames.LINES`), so such a
  /// body is described as an array with one item per line.
  private ObjectNode schema(Body body) {
    if (body.json().isEmpty()) {
      return body.mediaType().startsWith("text/") ? string() : string().put("format", "binary");
    }
    ObjectNode schema = customRouteSchemas.of(body.json().get());
    if (!body.mediaType().equals(ApiNames.LINES)) {
      return schema;
    }
    return object()
        .put("type", "array")
        .put("description", "A stream with one item on each line")
        .set("items", schema);
  }

  private static List<String> variables(String template) {
    return VARIABLE.matcher(template).results().map(found -> found.group(1)).toList();
  }

  /// Takes a field out of the schema of a request, and describes it as a parameter.
  private static ObjectNode extractParameter(String name, String location, ObjectNode request) {
    JsonNode schema = request.withObjectProperty("properties").remove(name);
    ArrayNode required = request.withArrayProperty("required");
    boolean needed = required.valueStream().anyMatch(it -> it.asString("").equals(name));
    required.removeIf(it -> it.asString("").equals(name));
    return parameter(
        name, location, needed || location.equals("path"), schema == null ? string() : schema);
  }

  private static ObjectNode parameter(
      String name, String location, boolean required, JsonNode schema) {
    return object()
        .put("name", name)
        .put("in", location)
        .put("required", required)
        .set("schema", schema);
  }

  private static void addJson(ObjectNode owner, JsonNode schema) {
    owner.putObject("content").putObject(ApiNames.JSON).set("schema", schema);
  }

  private static ObjectNode string() {
    return object().put("type", "string");
  }

  private static ObjectNode object() {
    return JsonNodeFactory.instance.objectNode();
  }

  private static String lowerCase(String name) {
    return name.toLowerCase(Locale.ROOT);
  }
}
