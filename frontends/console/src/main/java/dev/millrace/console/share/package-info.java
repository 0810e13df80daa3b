/// Share links, and sharing with other accounts.
///
/// Start with [SharePages], which serves a link's public URL without a session. It opens the link
/// with its token and any password, and then shows a page, sends the contents or accepts an upload.
/// [LinkPages] lets owners manage their links, and [AccountSharePages] shares files with another
/// account.
@NullMarked
package dev.millrace.console.share;

import org.jspecify.annotations.NullMarked;
