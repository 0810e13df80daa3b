/// The Manage access pages, which show and change who has access to files.
///
/// Start with [AccessPages], which renders the access report and revokes entries from it.
/// [GranteePages] adds a user or group (a [Grantee]) to a folder with a [Preset] of permissions,
/// and removes them again.
@NullMarked
package dev.millrace.console.access;

import org.jspecify.annotations.NullMarked;
