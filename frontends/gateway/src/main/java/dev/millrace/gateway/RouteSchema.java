package dev.millrace.gateway;

import dev.millrace.client.api.ApiNames;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/// Declares the parameters, request bodies and responses of a [CustomRoute]. The router rejects
/// query parameters that aren't declared here.
///
/// @param name the route's unique `operationId` in OpenAPI, in lowercase with hyphens
/// @param parameters the query and header parameters. Path parameters come from the template
/// @param requests the forms that the request body may have
/// @param answers all responses except failures
record RouteSchema(
    String name,
    String method,
    String template,
    String summary,
    List<Parameter> parameters,
    List<Body> requests,
    List<Answer> answers) {
  static final String BYTES = "application/octet-stream";

  enum Place {
    QUERY,
    HEADER
  }

  record Parameter(Place place, String name, Class<?> type, boolean required, String meaning) {}

  /// A body of one media type.
  ///
  /// @param json the record that describes the body, or each line of it. Absent when it is not JSON
  record Body(String mediaType, Optional<Class<? extends Record>> json) {
    static Body json(Class<? extends Record> type) {
      return new Body(ApiNames.JSON, Optional.of(type));
    }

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
  record Answer(int status, String meaning, List<Body> bodies, List<String> headers) {
    static Answer of(int status, String meaning, Body... bodies) {
      return new Answer(status, meaning, List.of(bodies), List.of());
    }

    Answer withHeaders(List<String> names) {
      return new Answer(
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
    return with(new Parameter(Place.QUERY, parameter, type, false, meaning));
  }

  RouteSchema requiredQuery(String parameter, String meaning) {
    return with(new Parameter(Place.QUERY, parameter, String.class, true, meaning));
  }

  /// Adds a header field that may be left out.
  RouteSchema header(String field, Class<?> type, String meaning) {
    return with(new Parameter(Place.HEADER, field, type, false, meaning));
  }

  RouteSchema requiredHeader(String field, Class<?> type, String meaning) {
    return with(new Parameter(Place.HEADER, field, type, true, meaning));
  }

  private RouteSchema with(Parameter parameter) {
    return new RouteSchema(
        name, method, template, summary, plus(parameters, parameter), requests, answers);
  }

  RouteSchema takes(Class<? extends Record> json) {
    return takes(Body.json(json));
  }

  RouteSchema takes(Body body) {
    return new RouteSchema(
        name, method, template, summary, parameters, plus(requests, body), answers);
  }

  /// Adds a 200 response with a JSON body.
  RouteSchema answers(Class<? extends Record> json) {
    return answers(Answer.of(200, "Done", Body.json(json)));
  }

  RouteSchema answers(Answer answer) {
    return new RouteSchema(
        name, method, template, summary, parameters, requests, plus(answers, answer));
  }

  /// Adds a 204 (No Content) response.
  RouteSchema answersNothing() {
    return answers(Answer.of(204, "Done"));
  }

  <G> CustomRoute<G> handledBy(CustomRoute.Handler<G> handler) {
    return new CustomRoute<>(this, handler);
  }

  Set<String> queryNames() {
    return parameters.stream()
        .filter(parameter -> parameter.place() == Place.QUERY)
        .map(Parameter::name)
        .collect(Collectors.toSet());
  }

  private static <T> List<T> plus(List<T> list, T last) {
    return Stream.concat(list.stream(), Stream.of(last)).toList();
  }
}
