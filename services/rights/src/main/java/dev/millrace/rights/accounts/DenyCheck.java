package dev.millrace.rights.accounts;

import dev.millrace.base.ErrorCode;
import dev.millrace.base.MillraceException;
import dev.millrace.base.Text;
import dev.millrace.client.access.Caller;
import dev.millrace.client.s3.S3Action;
import dev.millrace.model.KeyScope;

/// Checks whether a policy's `Deny` statement forbids an action that has no corresponding Millrace
/// permission outside S3, such as using tags or accessing a shared file.
@FunctionalInterface
public interface DenyCheck {
  /// Whether a `Deny` statement may forbid an action in a scope. Always false for administrators.
  boolean mayDeny(Caller caller, S3Action action, KeyScope scope);

  /// Fails with ACCESS_DENIED if a `Deny` statement may apply.
  ///
  /// @param name the file's name as the caller knows it
  default void require(Caller caller, S3Action action, KeyScope scope, String name) {
    if (mayDeny(caller, action, scope)) {
      throw new MillraceException(
          ErrorCode.ACCESS_DENIED,
          "%s: a policy denies you %s there: ask an administrator"
              .formatted(Text.printable(name), action.policyName()));
    }
  }
}
