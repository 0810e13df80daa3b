package dev.millrace.sql.plan;

/// Thrown when a plan has an operator or a shape that [PlanReader] doesn't know.
final class UnreadablePlanException extends RuntimeException {
  UnreadablePlanException(String what) {
    super(what);
  }
}
