package dev.millrace.cli.accounts;

import dev.millrace.cli.command.RecordList;
import dev.millrace.cli.command.Session;
import dev.millrace.cli.show.Printable;
import dev.millrace.cli.show.Table;
import dev.millrace.client.operation.AccessKeyOperations;
import dev.millrace.client.operation.AccessKeyOperations.CreateKey;
import dev.millrace.client.operation.AccessKeyOperations.IssuedAccessKey;
import dev.millrace.client.operation.AccessKeyOperations.RevokeKey;
import dev.millrace.client.operation.AccountOperations.OfUser;
import dev.millrace.client.operation.RecordJson;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/// The actions of `millrace users` for the access keys of S3.
final class AccessKeyActions {
  private AccessKeyActions() {}

  /// Prints the key as the variables that most S3 tools read.
  static void create(String user, String label, Session session) {
    IssuedAccessKey key =
        session
            .millrace()
            .call(AccessKeyOperations.CREATE, new CreateKey(Optional.of(user), label));
    session.answer(
        RecordJson.fields(key),
        "AWS_ACCESS_KEY_ID="
            + key.accessKey()
            + "\nAWS_SECRET_ACCESS_KEY="
            + key.secretKey()
            + "\nAWS_ENDPOINT_URL="
            + key.endpoint());
    if (session.terminal().surroundings().errIsTerminal()) {
      session.remark("the secret key is shown only once");
    }
  }

  static void list(String user, Session session) {
    var zone = session.terminal().surroundings().zone();
    RecordList.print(
        session,
        session.millrace().call(AccessKeyOperations.LIST, new OfUser(Optional.of(user))).keys(),
        new Table("ACCESS KEY", "CREATED", "LABEL"),
        key -> List.of(key.accessKey(), Printable.time(key.createdMillis(), zone), key.label()));
  }

  static void revoke(String user, String id, Session session) {
    var _ =
        session.millrace().call(AccessKeyOperations.REVOKE, new RevokeKey(Optional.of(user), id));
    session.answer(Map.of("revoked", id), "revoked " + id);
  }
}
