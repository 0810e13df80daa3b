package dev.millrace.model.catalog;

import dev.millrace.base.Check;
import dev.millrace.model.Overwrite;

/// Wraps a catalog command so that it is executed only if `policy` allows overwriting every file
/// that the command would replace or delete. Otherwise it fails with PRECONDITION_FAILED and
/// changes nothing. It can't wrap a move.
///
/// [CatalogCommand.PublishJob] and [CatalogCommand.PublishFiles] don't need this wrapper, because
/// they apply the policy of their job. From data format 14 on, it can wrap
/// [CatalogCommand.RetryJob], which gives `policy` to a job that could replace any file.
public record IfReplaceable<R>(Overwrite policy, CatalogCommand<R> command)
    implements CatalogCommand<R> {
  public IfReplaceable {
    Check.that(
        !(command instanceof Fenced
            || command instanceof WithRecords
            || command instanceof ObjectCommand.Move),
        "overwrite policy around %s",
        command.getClass());
  }

  /// Wraps a command if the policy is enforced, and otherwise returns the command itself.
  public static <R> CatalogCommand<R> of(Overwrite policy, CatalogCommand<R> command) {
    return policy.enforced() ? new IfReplaceable<>(policy, command) : command;
  }
}
