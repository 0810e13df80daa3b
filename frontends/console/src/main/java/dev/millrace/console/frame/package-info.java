/// The framework that all console pages share: routing, sessions, forms, responses, formatting and
/// assets.
///
/// Start with [ConsoleRequest], which every handler receives. [Routes] authenticates the session
/// and calls the handler, which reads its input from a [Form] and responds with a page, fragment,
/// dialog or toast rendered by [Templates]. If the handler throws, [Problem] rewords the failure
/// for someone who has no terminal.
@NullMarked
package dev.millrace.console.frame;

import org.jspecify.annotations.NullMarked;
