package dev.millrace.cli.cluster;

import dev.millrace.cli.command.Arguments;
import dev.millrace.cli.command.Command;
import dev.millrace.cli.command.Session;
import dev.millrace.cli.command.Syntax;
import dev.millrace.cli.show.JsonFields;
import dev.millrace.cli.show.Printable;
import dev.millrace.client.Admin.KeyRotation;
import dev.millrace.client.operation.AccessOperations;

/// Rotates the master key.
public final class KeyCommand implements Command {
  @Override
  public void define(Syntax syntax) {
    syntax
        .flag(
            "Also revoke all sessions, tokens, access keys and share links, for example after a machine is stolen",
            "--end-credentials")
        .actions("rotate --*")
        .words("rotate", 1, 1, "The action to perform");
  }

  @Override
  public void run(Arguments arguments, Session session) {

    boolean inCluster = session.cluster().status().isPresent();
    if (inCluster) {
      session.printNotice(
          "waiting for every master and gateway to receive the new key or be marked as lost");
    }
    JsonFields fields = new JsonFields();
    KeyRotation rotation;
    if (arguments.flag("--end-credentials")) {
      var done = session.call(AccessOperations.END_CREDENTIALS);
      rotation = new KeyRotation(done.masterKeyNumber(), done.rewrapped());
      fields.with("ended", done.ended());
      session.printNotice(
          "the home has a new token, and all sessions, tokens, access keys, links, invitations and volunteers have been revoked. Passwords, policies, ACLs and backup targets are unchanged: reset the account passwords and review 'millrace access'");
    } else {
      rotation = session.millrace().admin().rotateKey();
      if (session.interactive() || inCluster) {
        session.printNotice(
            "access keys and links stay valid: if a machine was stolen, add --end-credentials to revoke them");
      }
    }
    session.printResult(
        fields.withAll(JsonFields.of(rotation)),
        "master key %s is in use now; it wraps %s"
            .formatted(
                rotation.masterKeyNumber(), Printable.count(rotation.rewrapped(), "data key")));
    session.printNotice(
        "save a new copy of keys/master from the node's home directory: earlier copies of that file can no longer decrypt this store");
    if (inCluster) {
      session.printNotice(
          "the API has a new token, and all join tokens and client keys are revoked: copy the file 'token' from a gateway's home to the machines that only run commands");
    }
  }
}
