/// The web console, whose pages are rendered on the server. It has no permissions of its own, and
/// acts as the signed-in user.
///
/// Start with [Console], which lists all pages. Each page class registers its handlers with
/// `Routes`, which checks the session and passes the handler a `ConsoleRequest`. Public routes,
/// such as sign-in and share links, need no session. The handler calls the store's operations
/// through that request, and renders a template from a view record. Each area of the console has a
/// subpackage here and a template folder in `src/main/jte`.
@NullMarked
package dev.millrace.console;

import org.jspecify.annotations.NullMarked;
