package dev.millrace.client.operation;

import dev.millrace.client.access.Permission;

/// Declares one operation of the API. Invoke it with `Millrace.call`.
///
/// Request fields that appear in braces in `path` are sent in the path. For GET and DELETE, the
/// other fields are sent as query parameters and must be single values. For other methods, they are
/// sent as a JSON body. `Optional`, collection, boolean and numeric fields may be omitted.
///
/// @param name a unique name, in lower case with hyphens
/// @param path relative to `/api/v1`
/// @param confidential whether the call carries a password or another secret, which must not cross
///   a network unencrypted
/// @param <Q> the request record
/// @param <A> the response record
public record Operation<Q extends Record, A extends Record>(
    String name,
    String method,
    String path,
    Permission permission,
    Class<Q> request,
    Class<A> answer,
    String summary,
    boolean confidential) {
  /// A request or response without fields.
  public record None() {}

  public static final None NONE = new None();

  /// A response that is sent as status 204, without a body.
  public record NoContent() {}

  /// Marks a request whose body must contain every field, each with its own JSON type. Nothing gets
  /// a default, and a number is not accepted in place of a string.
  public interface Exact {}

  /// Declares an operation.
  ///
  /// @param route the method, a space and the path: `DELETE /users/{name}`
  public static <Q extends Record, A extends Record> Operation<Q, A> of(
      String name,
      String route,
      Permission permission,
      Class<Q> request,
      Class<A> answer,
      String summary) {
    String[] words = route.split(" ", 2);
    return new Operation<>(name, words[0], words[1], permission, request, answer, summary, false);
  }

  /// Returns a copy that is `confidential`, because the call carries a password or another secret.
  public Operation<Q, A> withPassword() {
    return new Operation<>(name, method, path, permission, request, answer, summary, true);
  }

  /// Whether the request is sent as a JSON body.
  public boolean hasBody() {
    return !method.equals("GET") && !method.equals("DELETE");
  }
}
