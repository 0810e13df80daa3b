/// The pages for creating the first administrator, signing in and out, and managing one's own
/// account.
///
/// Start with [SignInPages]. Its form passes the credentials to [SecondFactorForms], which asks for
/// a code if necessary and starts the session. [OpenIdPages] and [InvitationPages] are the other
/// ways to get a session. Credentials are accepted only over confidential connections. Once signed
/// in, users manage their passwords, tokens and keys through [AccountPages].
@NullMarked
package dev.millrace.console.account;

import org.jspecify.annotations.NullMarked;
