package dev.millrace.cli;

import dev.millrace.base.Text;
import dev.millrace.model.cluster.Member;
import dev.millrace.model.cluster.Role;
import java.util.Map;

/// Takes a node out of its cluster.
final class RemoveNodeCommand implements Command {
  @Override
  public void define(Syntax syntax) {
    syntax
        .flag("It will not come back: make its copies again from the others", "--lost")
        .words("NODE", 1, 1, "Its id from 'millrace nodes', or the beginning of it")
        .example("millrace remove 8c11 --lost");
  }

  @Override
  public void run(Arguments arguments, Session session) {
    String name = arguments.word(0);
    if (name.contains("/")) {
      throw new UsageException(
          "'" + Text.printable(name) + "': not a node: objects are removed with 'millrace rm'");
    }
    Member member = session.clusterStatus().named(name);
    boolean lost = arguments.flag("--lost");
    session.cluster().remove(member.id(), lost);
    session.answer(
        Map.of("removed", member.id().toString()), "removed node " + member.id().brief());
    if (lost && member.has(Role.GATEWAY)) {
      session.remark(
          "node "
              + member.id().brief()
              + ": it has the master key: if it was stolen, run 'millrace key rotate'");
    }
  }
}
