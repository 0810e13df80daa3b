package dev.millrace.gateway;

import dev.millrace.client.api.ApiNames;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/// Declares the parameters, request bodies and responses of a [CustomRoute], which is an HTTP API
/// route with a hand-written handler. The router rejects query parameters that aren't declared
/// here. Start with [#of], chain the methods that add to it, and finish with [#handledBy].
///
/// @param name the route's unique `operationId` in OpenAPI, in lowercase with hyphens
/// @param template the URL path with placeholders, such as `/api/v1/jobs/{job}`
/// @param parameters the query and header parameters. Path parameters come from the template
/// @param requests the forms that the request body may have
/// @param responses all responses except failures
record RouteSchema(
    String name,
    String method,
    String template,
    String summary,
    List<Parameter> parameters,
    List<Body> requests,
    List<ResponseSchema> responses) {
  static final String BYTES = "application/octet-stream";

  enum ParameterLocation {
    QUERY,
    HEADER
  }

  record Parameter(
      ParameterLocation location, String name, Class<?> type, boolean required, String meaning) {}

  /// A body of one media type.
  ///
  /// @param json the record that describes the body, or each line of it. Absent when it is not JSON
  record Body(String mediaType, Optional<Class<? extends Record>> json) {
    static Body json(Class<? extends Record> type) {
      return new Body(ApiNames.JSON, Optional.of(type));
    }

    /// A body of newline-delimited JSON, with one record of this type per line.
    static Body lines(Class<? extends Record> type) {
      return new Body(ApiNames.LINES, Optional.of(type));
    }

    static Body bytes(String mediaType) {
      return new Body(mediaType, Optional.empty());
    }
  }

  /// A response with a particular status code.
  ///
  /// @param bodies the forms that the body may have, or empty if there is no body
  /// @param headers the names of the response headers that the caller may use
  record ResponseSchema(int status, String meaning, List<Body> bodies, List<String> headers) {
    static ResponseSchema of(int status, String meaning, Body... bodies) {
      return new ResponseSchema(status, meaning, List.of(bodies), List.of());
    }

    ResponseSchema withHeaders(List<String> names) {
      return new ResponseSchema(
          status, meaning, bodies, Stream.concat(headers.stream(), names.stream()).toList());
    }
  }

  /// Begins the declaration of a route under `/api/v1`.
  ///
  /// @param route the method, a space and the rest of the path: `DELETE /jobs/{job}`
  static RouteSchema of(String name, String route, String summary) {
    String[] words = route.split(" ", 2);
    return at(name, words[0], ApiNames.ROOT + words[1], summary);
  }

  /// Begins the declaration of a route with any path.
  static RouteSchema at(String name, String method, String template, String summary) {
    return new RouteSchema(name, method, template, summary, List.of(), List.of(), List.of());
  }

  /// Adds a query parameter that may be left out.
  RouteSchema query(String parameter, Class<?> type, String meaning) {
    return with(
        new Parameter(ParameterLocation.QUERY, parameter, type, /* required= */ false, meaning));
  }

  RouteSchema requiredQuery(String parameter, String meaning) {
    return with(
        new Parameter(
            ParameterLocation.QUERY, parameter, String.class, /* required= */ true, meaning));
  }

  /// Adds a header field that may be left out.
  RouteSchema header(String field, Class<?> type, String meaning) {
    return with(
        new Parameter(ParameterLocation.HEADER, field, type, /* required= */ false, meaning));
  }

  RouteSchema requiredHeader(String field, Class<?> type, String meaning) {
    return with(
        new Parameter(ParameterLocation.HEADER, field, type, /* required= */ true, meaning));
  }

  private RouteSchema with(Parameter parameter) {
    return new RouteSchema(
        name, method, template, summary, plus(parameters, parameter), requests, responses);
  }

  RouteSchema takes(Class<? extends Record> json) {
    return takes(Body.json(json));
  }

  RouteSchema takes(Body body) {
    return new RouteSchema(
        name, method, template, summary, parameters, plus(requests, body), responses);
  }

  /// Adds a 200 response with a JSON body.
  RouteSchema responds(Class<? extends Record> json) {
    return responds(ResponseSchema.of(200, "Done", Body.json(json)));
  }

  RouteSchema responds(ResponseSchema response) {
    return new RouteSchema(
        name, method, template, summary, parameters, requests, plus(responses, response));
  }

  /// Adds a 204 (No Content) response.
  RouteSchema respondsNoContent() {
    return responds(ResponseSchema.of(204, "Done"));
  }

  /// Completes the route. `G` is the class that contains the handler method.
  <G> CustomRoute<G> handledBy(CustomRoute.Handler<G> handler) {
    return new CustomRoute<>(this, handler);
  }

  Set<String> queryNames() {
    return parameters.stream()
        .filter(parameter -> parameter.location() == ParameterLocation.QUERY)
        .map(Parameter::name)
        .collect(Collectors.toSet());
  }

  private static <T> List<T> plus(List<T> list, T last) {
    return Stream.concat(list.stream(), Stream.of(last)).toList();
  }
}
