/// The HTTP API's JSON encodings, header names and bearer token, which the client and the server
/// share. `docs/api.md` documents the API.
///
/// Start with `JsonObject`, the small JSON model on which the encodings are built. Each `…Json`
/// class converts a group of model types: its `of` methods encode, and methods named after a type
/// decode. `ApiNames` has the paths and header names. These conversions avoid reflection so that
/// the file commands and `run` start quickly. Other calls are declared operations, such as those in
/// `AdminOperations` and `JobOperations`.
@NullMarked
package dev.millrace.client.api;

import org.jspecify.annotations.NullMarked;
