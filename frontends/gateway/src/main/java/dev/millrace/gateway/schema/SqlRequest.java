package dev.millrace.gateway.schema;

import java.util.List;
import java.util.Optional;

/// The JSON form of a SQL request. Unlike the other records in this package, it is also used to
/// parse the request. The last four components limit the query's memory, scratch space, output size
/// and run time. A limit that is absent has its default value.
///
/// @param parameters an array of positional parameters, or an object of named parameters
/// @param answers settings for reading ambiguous values, such as `dates=day-first`
/// @param fresh whether to recompute the result instead of reusing an earlier one
public record SqlRequest(
    String query,
    Optional<Object> parameters,
    Optional<List<String>> answers,
    Optional<Boolean> fresh,
    Optional<Long> memoryBytes,
    Optional<Long> scratchBytes,
    Optional<Long> outputBytes,
    Optional<Long> timeMillis) {}
