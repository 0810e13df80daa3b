/// Tests of accounts and signing in that need a whole `FrontendService`.
@NullMarked
package dev.millrace.rights.accounts;

import org.jspecify.annotations.NullMarked;
