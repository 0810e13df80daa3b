/// Serves stored files over HTTP, in the same way for the API, the console and share links. Start
/// with `VersionResponse`. It parses the range (`RangeHeader`), opens the version, evaluates the
/// request's `ReadConditions`, and streams the content with headers that stop a browser from
/// running it as part of the site.
@NullMarked
package dev.millrace.client.serve;

import org.jspecify.annotations.NullMarked;
