package dev.millrace.gateway.schema;

/// Declares, in the HTTP API's schemas, a value that is either an `A` or a `B`. Only the type
/// arguments matter: [JsonSchemas] turns them into a JSON Schema `anyOf`.
public record Either<A, B>(A first, B second) {}
