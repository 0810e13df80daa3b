package dev.millrace.balancer.admission;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import dev.millrace.model.JobOptions;
import dev.millrace.model.NodeId;
import dev.millrace.model.Program;
import dev.millrace.model.ProgramShape;
import dev.millrace.model.task.WorkerOffer;
import dev.millrace.net.Worker;
import dev.millrace.net.Workers;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;

/// The live workers, as the admission of jobs sees them. A worker gets no command before its
/// sandbox was tested. So from the first command on, each worker that joins is asked to test it.
/// Thread-safe.
final class KnownWorkers implements Workers.Listener {
  private static final Program ANY_COMMAND =
      new Program.Executable("true", Program.Cut.LINES, Optional.empty(), false, List.of());

  private static final Executor TESTS =
      test -> Thread.ofVirtual().name("millrace-sandbox-test").start(test);

  /// A worker with its last offer.
  record Known(Worker worker, WorkerOffer offer) {
    NodeId node() {
      return offer.node();
    }
  }

  @GuardedBy("this")
  private final Map<NodeId, Known> workers = new TreeMap<>();

  @GuardedBy("this")
  private final Set<NodeId> suspects = new HashSet<>();

  @GuardedBy("this")
  private final Map<NodeId, CompletableFuture<ProgramShape>> tests = new HashMap<>();

  @GuardedBy("this")
  private boolean commandsRun;

  @Override
  public void offered(Worker worker) {
    WorkerOffer offer = worker.offer();
    if (offer.volunteer().isEmpty()) {
      add(new Known(worker, offer));
    }
  }

  private synchronized void add(Known known) {
    workers.put(known.node(), known);
    if (commandsRun && !known.offer().foreign() && known.offer().equipment().sandbox().isEmpty()) {
      var _ = test(known);
    }
  }

  @Override
  public synchronized void suspected(NodeId node, boolean suspect) {
    if (suspect) {
      suspects.add(node);
    } else {
      suspects.remove(node);
    }
  }

  @Override
  public synchronized void lost(NodeId node) {
    workers.remove(node);
    suspects.remove(node);
    tests.remove(node);
  }

  /// The workers that take new tasks, by their ids. Suspect ones come last.
  synchronized List<Known> all() {
    Set<NodeId> silent = Set.copyOf(suspects);
    return workers.values().stream()
        .filter(known -> known.offer().places() > 0)
        .sorted(Comparator.comparing(known -> silent.contains(known.node())))
        .toList();
  }

  /// Starts a test at each worker whose sandbox is not known to be complete.
  ///
  /// @return the tests in the order of [#all]. One fails with SANDBOX_INCOMPLETE, or because its
  ///   node is away
  synchronized Map<NodeId, CompletableFuture<ProgramShape>> testSandboxes() {
    commandsRun = true;
    Map<NodeId, CompletableFuture<ProgramShape>> started = new LinkedHashMap<>();
    for (Known known : all()) {
      if (!known.offer().foreign() && !known.offer().equipment().sandboxComplete()) {
        started.put(known.node(), test(known));
      }
    }
    return started;
  }

  @GuardedBy("this")
  private CompletableFuture<ProgramShape> test(Known known) {
    return tests.compute(
        known.node(),
        (_, last) ->
            last != null && !last.isDone()
                ? last
                : CompletableFuture.supplyAsync(
                    () -> known.worker().describe(ANY_COMMAND, JobOptions.USUAL), TESTS));
  }
}
