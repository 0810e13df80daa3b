package dev.millrace.gateway;

import static java.nio.charset.StandardCharsets.UTF_8;
import static java.util.stream.Collectors.toSet;

import dev.millrace.base.ErrorCode;
import dev.millrace.base.MillraceException;
import dev.millrace.client.Jobs.JobRequest;
import dev.millrace.client.api.ApiNames;
import dev.millrace.client.operation.RecordJson;
import dev.millrace.gateway.schema.SqlRequest;
import dev.millrace.http.Exchange;
import dev.millrace.model.JobOptions;
import dev.millrace.model.Priority;
import dev.millrace.model.TaskLimits;
import dev.millrace.sql.Answers;
import dev.millrace.sql.Parameter;
import dev.millrace.sql.Query;
import dev.millrace.sql.QueryText;
import dev.millrace.sql.ResultFormat;
import dev.millrace.tables.InvalidTextException;
import dev.millrace.tables.TextFile;
import java.math.BigInteger;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;
import tools.jackson.core.JacksonException;
import tools.jackson.core.JsonParser;
import tools.jackson.core.ObjectReadContext;
import tools.jackson.core.json.JsonFactory;

/// Converts the body of a SQL request into a job request.
final class SqlRequests {
  /// The maximum body size, which fits the longest allowed query at four bytes per character.
  private static final int MAX_BYTES = 4 * QueryText.MAX_CHARS;

  /// Bounds the heap that a parsed body takes.
  private static final int MAX_TOKENS = 20_000;

  private static final JsonFactory JSON = new JsonFactory();

  private SqlRequests() {}

  /// Reads a body that is a [SqlRequest] or, with any other media type, the text of a query.
  ///
  /// @throws MillraceException INVALID_ARGUMENT, TOO_LARGE
  static JobRequest read(Exchange exchange, ResultFormat format) {
    byte[] body = exchange.body(MAX_BYTES);
    String type = exchange.header("Content-Type").orElse("").toLowerCase(Locale.ROOT);
    if (!type.startsWith(ApiNames.JSON)) {
      var query =
          new Query(
              decodeQuery(body),
              format,
              new Answers(List.of()),
              /* flags= */ List.of(),
              /* parameters= */ List.of());
      return job(query, Query.DEFAULT_LIMITS, /* fresh= */ false);
    }
    requireFewTokens(body);
    SqlRequest request = RecordJson.request(body, Map.of(), SqlRequest.class);
    TaskLimits defaults = Query.DEFAULT_LIMITS;
    // The `answers` say how to read ambiguous files, such as `dates=day-first`.
    return job(
        new Query(
            request.query(),
            format,
            new Answers(request.answers().orElse(List.of())),
            /* flags= */ List.of(),
            request.parameters().map(SqlRequests::parameters).orElse(List.of())),
        new TaskLimits(
            request.memoryBytes().orElse(defaults.memoryBytes()),
            defaults.processes(),
            defaults.milliCores(),
            request.scratchBytes().orElse(defaults.scratchBytes()),
            request.outputBytes().orElse(defaults.outputBytes()),
            request.timeMillis().orElse(defaults.timeMillis())),
        request.fresh().orElse(false));
  }

  /// @param fresh whether to recompute the result instead of reusing an earlier one
  private static JobRequest job(Query query, TaskLimits limits, boolean fresh) {
    return query.request(
        /* output= */ Optional.empty(),
        new JobOptions(limits, /* unsandboxed= */ false, Priority.NORMAL),
        fresh ? JobRequest.Reuse.FRESH : JobRequest.Reuse.ALLOWED);
  }

  private static String decodeQuery(byte[] body) {
    try {
      return TextFile.decode(body);
    } catch (InvalidTextException e) {
      throw MillraceException.invalid("query: " + e.getMessage() + ": save it as UTF-8", e);
    }
  }

  private static void requireFewTokens(byte[] body) {
    try (JsonParser parser = JSON.createParser(ObjectReadContext.empty(), body)) {
      for (int count = 0; parser.nextToken() != null; count++) {
        if (count == MAX_TOKENS) {
          throw new MillraceException(
              ErrorCode.TOO_LARGE,
              "query: its request has more than %s values: put long lists into a file, and join with that"
                  .formatted(MAX_TOKENS));
        }
      }
    } catch (JacksonException e) {
      throw MillraceException.invalid(
          "body: not valid JSON: correct it, or send the query alone as text/plain", e);
    }
  }

  /// Converts the field `parameters`. An array gives positional parameters, named `1`, `2` and so
  /// on, and an object gives named ones.
  private static List<Parameter> parameters(Object json) {
    return switch (json) {
      case List<?> values ->
          IntStream.range(0, values.size())
              .mapToObj(i -> parameter(Integer.toString(i + 1), values.get(i)))
              .toList();
      case Map<?, ?> values ->
          values.entrySet().stream()
              .map(entry -> parameter(String.valueOf(entry.getKey()), entry.getValue()))
              .toList();
      default ->
          throw MillraceException.invalid(
              "field 'parameters': not valid: send an array for ?, or an object for $name");
    };
  }

  /// Converts one parameter. Its SQL type is either stated, as in `{"type": "DATE", "value":
  /// "2026-03-01"}`, or inferred from the JSON value: `[1, 2]` is a `BIGINT[]`.
  private static Parameter parameter(String name, @Nullable Object json) {
    if (json instanceof Map<?, ?> typed
        && typed.keySet().equals(Set.of("type", "value"))
        && typed.get("type") instanceof String type) {
      return new Parameter(name, type, text(typed.get("value")));
    }
    return new Parameter(
        name,
        json instanceof List<?> items ? commonType(name, items) + "[]" : type(name, json),
        text(json));
  }

  /// Returns a parameter's value as text: a string as it is, anything else as JSON, and empty for
  /// null.
  private static Optional<String> text(@Nullable Object json) {
    return Optional.ofNullable(json)
        .map(it -> it instanceof String text ? text : new String(RecordJson.bytes(it), UTF_8));
  }

  /// Returns the SQL type of a list's items. Only numbers may be mixed, and they get the widest
  /// type among them.
  private static String commonType(String name, List<?> items) {
    Set<String> types =
        items.stream().filter(Objects::nonNull).map(item -> type(name, item)).collect(toSet());
    if (types.size() <= 1) {
      return types.stream().findAny().orElse("VARCHAR");
    }
    if (!Set.of("BIGINT", "HUGEINT", "DOUBLE").containsAll(types)) {
      throw Parameter.invalid(name, "its list mixes types: give values of one type");
    }
    return types.contains("DOUBLE") ? "DOUBLE" : "HUGEINT";
  }

  private static String type(String name, @Nullable Object json) {
    return switch (json) {
      case null -> "VARCHAR";
      case String _ -> "VARCHAR";
      case Boolean _ -> "BOOLEAN";
      case Integer _, Long _ -> "BIGINT";
      case BigInteger _ -> "HUGEINT";
      case Double _ -> "DOUBLE";
      default ->
          throw Parameter.invalid(
              name, "not a value: give a text, a number, a list of them, or {\"type\", \"value\"}");
    };
  }
}
