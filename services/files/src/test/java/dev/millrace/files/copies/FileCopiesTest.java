package dev.millrace.files.copies;

import static org.assertj.core.api.Assertions.assertThat;

import dev.millrace.client.operation.FileOperations.Copies;
import dev.millrace.model.NodeId;
import dev.millrace.model.StoragePolicy;
import dev.millrace.model.Volume;
import dev.millrace.model.VolumeId;
import dev.millrace.model.cluster.ClusterStatus;
import dev.millrace.model.cluster.Equipment;
import dev.millrace.model.cluster.Liveness;
import dev.millrace.model.cluster.Member;
import dev.millrace.model.cluster.NodeStatus;
import dev.millrace.model.cluster.NodeUsage;
import dev.millrace.model.cluster.Redundancy;
import dev.millrace.model.cluster.Role;
import dev.millrace.testkit.MemoryCluster;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Test;

final class FileCopiesTest {
  private static final StoragePolicy POLICY = new StoragePolicy.Erasure(2, 1);

  @Test
  void aStripedFileIsCountedByItsShards() {
    List<Member> members =
        List.of(
            MemoryCluster.member(1, Role.STORAGE),
            MemoryCluster.member(2, Role.STORAGE).with(Liveness.LOST),
            MemoryCluster.member(3, Role.STORAGE));
    NodeStatus.Contact contact =
        new NodeStatus.Contact(Duration.ZERO, true, Duration.ZERO, 0, false);
    ClusterStatus status =
        new ClusterStatus(
            members.stream()
                .map(it ->
                    new NodeStatus(it, 0, "", 0, contact, NodeUsage.UNKNOWN, Equipment.UNKNOWN))
                .toList(),
            List.of(),
            new Redundancy(0, 0, 0, 0, false, 0, new Redundancy.Repairing(0, 0, 0, Duration.ZERO)),
            List.of());
    List<NodeId> nodes = members.stream().map(Member::id).toList();
    Volume striped = new Volume(new VolumeId(1), POLICY, nodes, Volume.State.CLOSED, 1);
    Volume unconverted =
        new Volume(new VolumeId(2), StoragePolicy.AUTO, nodes, Volume.State.CLOSED, 1);

    assertThat(FileCopies.count(List.of(unconverted, striped), POLICY, status))
        .extracting(Copies::copies, Copies::wanted, Copies::needed)
        .containsExactly(2, 3, 2);
    assertThat(FileCopies.count(List.of(unconverted), POLICY, status))
        .extracting(Copies::copies, Copies::wanted, Copies::needed)
        .containsExactly(2, 2, 1);
  }
}
