/// The commands that control access: accounts, groups, policies, logins, keys, share links and
/// invitations, along with the audit log and record export. Start with `UsersCommand`. Like most
/// commands here, it turns each action into an API operation, sends it with `Session.call` and
/// prints the result. After access is revoked, `RemainingAccess` reports the grants that still
/// apply.
@NullMarked
package dev.millrace.cli.accounts;

import org.jspecify.annotations.NullMarked;
