package dev.millrace.catalog.raft;

import static dev.millrace.catalog.raft.TestMasters.await;
import static org.assertj.core.api.Assertions.assertThat;

import dev.millrace.catalog.raft.TestMasters.Node;
import java.nio.file.Path;
import java.util.List;
import java.util.function.BooleanSupplier;
import org.apache.ratis.server.RaftServer;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// A change of voters is two log entries: the *joint* one lists the old and the new voters, and the
/// final one only the new. In each test, an election needs the vote of a master that restarts
/// without the final entry.
@Tag("slow")
final class InterruptedVoterChangeTest {
  @AutoClose private final TestMasters masters;

  InterruptedVoterChangeTest(@TempDir Path temp) {
    masters = new TestMasters(temp);
  }

  @Test
  void aSecondMasterThatHasOnlyTheJointEntryVotes() {
    Node first = masters.found(1);
    Node second = masters.add();
    // The leader writes the final entry only after it has committed the joint one.
    cutWhen(
        second,
        () ->
            first.replica().voterSet().current().size() == 2
                && (first.replica().voterSet().previous().isEmpty()
                    || first.replica().commitIndex()
                        >= raft(first).getRaftConf().getLogEntryIndex()));
    second.start();
    awaitFinalEntry(first, 2);
    awaitStepDown(first);
    assertThat(second.replica().voterSet().previous()).containsExactly(first.replica().self());

    restart(second);

    masters.assertWorking("by-two");
  }

  @Test
  void aThirdMasterThatHasNeitherEntryVotes() {
    Node leader = masters.found(2);
    Node second = masters.followers().getFirst();
    Node third = masters.add();
    cutWhen(third, () -> leader.replica().voterSet().current().size() == 3);
    third.start();
    awaitFinalEntry(second, 3);
    leader.kill();

    restart(third);

    masters.leader();
    masters.assertWorking("without-the-first");
  }

  @Test
  void aMasterThatHasTheJointEntryOfItsOwnRemovalVotes() {
    Node leader = masters.found(4);
    masters.awaitAgreement();
    List<Node> followers = masters.followers();
    Node leaving = followers.get(0);
    Node late = followers.get(1);
    followers.get(2).kill();
    long nextIndex = raft(leader).getRaftLog().getNextIndex();
    cutWhen(late, () -> raft(leader).getRaftLog().getNextIndex() > nextIndex);
    VoterSet voters = leader.replica().voterSet();
    var _ = leader.replica().changeVoters(voters.current(), voters.without(leaving.id));
    await(() -> assertThat(leaving.replica().voterSet().previous()).hasSize(4));
    awaitStepDown(leader);

    restart(leaving);
    restart(late);

    masters.leader();
    masters.assertWorking("by-three-of-four");
  }

  private static RaftServer.Division raft(Node node) {
    return node.replica().catalog().division().raft();
  }

  private static void cutWhen(Node node, BooleanSupplier condition) {
    node.onMessage =
        () -> {
          if (condition.getAsBoolean()) {
            node.cut();
          }
        };
  }

  private static void awaitFinalEntry(Node node, int voters) {
    await(() -> {
      VoterSet known = node.replica().voterSet();
      assertThat(known.current()).hasSize(voters);
      assertThat(known.previous()).isEmpty();
    });
  }

  private static void awaitStepDown(Node leader) {
    await(() -> assertThat(leader.replica().isElected()).isFalse());
  }

  private static void restart(Node node) {
    node.stop();
    node.onMessage = () -> {};
    node.heal();
    node.start();
  }
}
