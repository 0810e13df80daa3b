package dev.millrace.cli.process;

import static org.assertj.core.api.Assertions.assertThat;

import dev.millrace.cli.process.NetworkReport.Measured;
import dev.millrace.client.operation.NetworkOperations.LineMeasurement;
import dev.millrace.model.cluster.Member;
import dev.millrace.model.cluster.Role;
import dev.millrace.testkit.MemoryCluster;
import java.util.ArrayList;
import java.util.List;
import java.util.function.IntBinaryOperator;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

final class NetworkReportTest {
  /// The last machine is only a worker.
  private final List<Member> all =
      IntStream.rangeClosed(0, 4)
          .mapToObj(i -> MemoryCluster.member(i + 1, i == 4 ? Role.WORKER : Role.STORAGE))
          .toList();

  private List<String> findings(int count, IntBinaryOperator megabits) {
    List<Member> machines = all.subList(0, count);
    List<Measured> lines = new ArrayList<>();
    for (int from = 0; from < count; from++) {
      for (int step = 1; step <= 2; step++) {
        int to = (from + step) % count;
        var result = new LineMeasurement(megabits.applyAsInt(from, to) * 125_000L, 300);
        lines.add(new Measured(all.get(from), all.get(to), result));
      }
    }
    return new NetworkReport(machines, NetworkReport.storageMachines(machines), lines).findings();
  }

  private String name(int machine) {
    return NetworkReport.name(all.get(machine));
  }

  @Test
  void aSlowMachineIsNamedAndNotItsPartners() {
    assertThat(findings(3, (from, to) -> from == 1 || to == 1 ? 94 : 940))
        .singleElement()
        .asString()
        .contains(name(1), "94 Mbit/s", "all files with three copies", "11 MiB/s");
    assertThat(findings(4, (_, to) -> to == 2 ? 20 : 940))
        .singleElement()
        .asString()
        .contains(name(2), "some files", "2.4 MiB/s");
    assertThat(findings(5, (from, _) -> from == 4 ? 20 : 940))
        .singleElement()
        .asString()
        .contains(name(4), "stores nothing");
  }

  @Test
  void aSlowWayBetweenTwoFastMachinesIsNamed() {
    assertThat(findings(4, (from, to) -> from == 0 && to == 2 ? 50 : 940))
        .singleElement()
        .asString()
        .startsWith("From " + name(0) + " to " + name(2));
  }

  @Test
  void linesThatAreAllSlowGetTheirRateAndNoPraise() {
    assertThat(findings(3, (from, _) -> 90 + from))
        .singleElement()
        .asString()
        .contains("90 Mbit/s", "check the network links of all machines");
    assertThat(new NetworkReport(all, List.of(), List.of()).findings()).isEmpty();
  }
}
