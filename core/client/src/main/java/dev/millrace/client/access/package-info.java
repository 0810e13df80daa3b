/// Callers and their permissions. Start with `Caller`, which is created when a request is
/// authenticated. It has the account's `Role` and `Grant`s, narrowed by a `KeyLimit` if the
/// credential is restricted. An operation first checks its `Permission`, and access to each file
/// then requires a `Right`.
@NullMarked
package dev.millrace.client.access;

import org.jspecify.annotations.NullMarked;
