/// The JSON schemas of the API. Start with [JsonSchemas], which derives them from records for the
/// OpenAPI document.
///
/// The routes for files and jobs read and write JSON with the codecs in `client.api`. The records
/// in this package only describe that JSON, and apart from [SqlRequest] they are never
/// instantiated. Each component is a field, which is required unless it is an `Optional`.
/// `RouteSchemasTest` fails if a codec and its record differ.
@NullMarked
package dev.millrace.gateway.schema;

import org.jspecify.annotations.NullMarked;
