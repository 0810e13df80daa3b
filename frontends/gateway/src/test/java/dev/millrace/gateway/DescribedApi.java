package dev.millrace.gateway;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import dev.millrace.client.Millrace;
import dev.millrace.client.api.ApiNames;
import dev.millrace.client.api.BearerToken;
import dev.millrace.http.Route;
import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.stream.IntStream;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.ObjectMapper;
import tools.jackson.databind.node.MissingNode;
import tools.jackson.databind.node.ObjectNode;

/// A server, and a client that checks each exchange against the server's own `openapi.json`.
final class DescribedApi implements AutoCloseable {
  private static final ObjectMapper JSON = new ObjectMapper();

  private final BearerToken token = BearerToken.random();
  private final HttpClient http =
      HttpClient.newBuilder().version(HttpClient.Version.HTTP_1_1).build();
  private final SchemaCheck check = new SchemaCheck();
  private final Set<String> answered = new HashSet<>();
  private final ApiServer server;
  private final JsonNode description;

  DescribedApi(Millrace backend) throws IOException, InterruptedException {
    server = TestServers.start(TestServers.config(token), backend);
    description = JSON.readTree(send("GET", ApiNames.ROOT + "/openapi.json", "").body());
  }

  /// Makes a request that must succeed, and returns the JSON of its answer.
  ///
  /// @param request the method, the path after `/api/v1` with its query, and the body, with spaces
  ///   between them
  /// @param headers names and values
  JsonNode call(String request, String... headers) throws IOException, InterruptedException {
    String[] words = request.split(" ", 3);
    String target = (words[1].matches("/health/.*|/metrics") ? "" : ApiNames.ROOT) + words[1];
    String body = words.length > 2 ? words[2] : "";
    Route route = route(words[0], target);
    JsonNode declared = declared(route);
    checkHeaders(declared, headers);
    checkRequest(declared, words[0], target, body);
    HttpResponse<String> answer = send(words[0], target, body, headers);
    JsonNode response = declared.path("responses").path(Integer.toString(answer.statusCode()));
    assertThat(response.isObject())
        .as("%s: %s %s", request, answer.statusCode(), answer.body())
        .isTrue();
    assertThat(answer.headers().map().keySet())
        .filteredOn(name -> name.matches("(?i)(x-millrace|upload)-.*|etag|location|content-range"))
        .allMatch(
            name ->
                response
                    .path("headers")
                    .propertyStream()
                    .anyMatch(it -> it.getKey().equalsIgnoreCase(name)),
            "a declared header");
    answered.add(name(route) + " " + answer.statusCode());
    return checkBody(request, response, answer);
  }

  /// Checks a line that a route streams when it transfers a named file.
  void checkLine(String method, String target, byte[] line) throws IOException {
    JsonNode content = declared(route(method, ApiNames.ROOT + target)).at("/responses/200/content");
    JsonNode schema = content.required(ApiNames.LINES).required("schema").required("items");
    assertThat(check.problems(schema, JSON.readTree(line))).isEmpty();
  }

  /// Returns the declared statuses that no call has got, and the fields that no body has had.
  List<String> unseen() {
    List<String> unseen = new ArrayList<>();
    for (Route route : TestServers.customRoutes(server)) {
      JsonNode declared = declared(route);
      for (Map.Entry<String, JsonNode> response : declared.get("responses").properties()) {
        String answer = name(route) + " " + response.getKey();
        if (!response.getKey().equals("default") && !answered.contains(answer)) {
          unseen.add(answer);
        }
      }
      for (JsonNode schema : declared.findValues("schema")) {
        check.unseen(schema).forEach(field -> unseen.add(name(route) + ": " + field));
      }
    }
    return unseen;
  }

  private static void checkHeaders(JsonNode declared, String[] headers) {
    List<String> sent =
        IntStream.range(0, headers.length / 2)
            .mapToObj(i -> headers[2 * i])
            .filter(name -> !name.equals("Content-Type"))
            .toList();
    List<JsonNode> known =
        declared
            .get("parameters")
            .valueStream()
            .filter(it -> it.get("in").asString().equals("header"))
            .toList();
    assertThat(known).map(it -> it.get("name").asString()).containsAll(sent);
    assertThat(known)
        .allMatch(
            it -> !it.get("required").asBoolean() || sent.contains(it.get("name").asString()));
  }

  /// The body must be valid, and the server must refuse it without any of its required fields.
  private void checkRequest(JsonNode declared, String method, String target, String body)
      throws IOException, InterruptedException {
    JsonNode content = declared.at("/requestBody/content");
    if (!content.has(ApiNames.JSON)) {
      assertThat(body.isEmpty() || content.isObject()).as("%s takes a body", target).isTrue();
      return;
    }
    JsonNode schema = content.get(ApiNames.JSON).get("schema");
    JsonNode value = JSON.readTree(body.isEmpty() ? "{}" : body);
    assertThat(check.problems(schema, value)).as("request to %s", target).isEmpty();
    for (JsonNode field : schema.path("required")) {
      ObjectNode without = value.deepCopy().asObject();
      without.remove(field.asString());
      HttpResponse<String> refusal =
          send(method, target, without.toString(), "Content-Type", ApiNames.JSON);
      assertThat(refusal.statusCode()).as("%s without %s", target, field).isEqualTo(400);
      checkBody(target, description.at("/components/responses/failure"), refusal);
    }
  }

  private JsonNode checkBody(String request, JsonNode response, HttpResponse<String> answer)
      throws IOException {
    if (!response.has("content")) {
      assertThat(answer.body()).as(request).isEmpty();
      return MissingNode.getInstance();
    }
    String type = answer.headers().firstValue("Content-Type").orElseThrow().split(";", -1)[0];
    JsonNode schema = response.get("content").required(type).required("schema");
    if (type.equals(ApiNames.LINES) && schema.has("items")) {
      for (String line : answer.body().lines().toList()) {
        assertThat(check.problems(schema.get("items"), JSON.readTree(line))).as(request).isEmpty();
      }
    }
    if (!type.equals(ApiNames.JSON)) {
      return MissingNode.getInstance();
    }
    JsonNode value = JSON.readTree(answer.body());
    assertThat(check.problems(schema, value)).as("answer to %s", request).isEmpty();
    return value;
  }

  private Route route(String method, String target) {
    String path = target.split("\\?", -1)[0];
    return TestServers.customRoutes(server).stream()
        .filter(it -> it.method().equals(method))
        .filter(it -> path.matches(it.template().replaceAll("\\{\\w+}", "[^/]+")))
        .findFirst()
        .orElseThrow(() -> new AssertionError("no route for " + method + " " + target));
  }

  private JsonNode declared(Route route) {
    return description
        .get("paths")
        .required(route.template())
        .required(route.method().toLowerCase(Locale.ROOT));
  }

  private static String name(Route route) {
    return route.method() + " " + route.template();
  }

  private HttpResponse<String> send(String method, String target, String body, String... headers)
      throws IOException, InterruptedException {
    var request =
        HttpRequest.newBuilder(URI.create("http://127.0.0.1:" + server.port() + target))
            .header("Authorization", token.authorization())
            .method(method, HttpRequest.BodyPublishers.ofString(body));
    if (headers.length > 0) {
      request.headers(headers);
    }
    return http.send(request.build(), HttpResponse.BodyHandlers.ofString(UTF_8));
  }

  @Override
  public void close() {
    http.close();
    server.close();
  }
}
