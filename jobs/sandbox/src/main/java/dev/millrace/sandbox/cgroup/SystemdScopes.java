package dev.millrace.sandbox.cgroup;

import dev.millrace.base.MillraceException;
import dev.millrace.base.Text;
import dev.millrace.sandbox.os.MachineFacts;
import dev.millrace.sandbox.os.ProcessStarter;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Asks systemd to create a scope unit, which gives this process a cgroup that it may subdivide for
/// sandboxes. The request goes to the system's service manager or to the user's. Not thread-safe.
public final class SystemdScopes implements Scopes {
  private static final Logger LOG = LoggerFactory.getLogger(SystemdScopes.class);
  private static final String RUNTIME_FOLDER = "XDG_RUNTIME_DIR";
  private static final List<String> BUS_VARIABLES =
      List.of(RUNTIME_FOLDER, "DBUS_SESSION_BUS_ADDRESS");
  private static final Path ROOT = Path.of("/");

  /// How long systemd has to respond to a request.
  private static final long RESPONSE_SECONDS = 20;

  private static final int MAX_POLLS = 2_000;
  private static final long POLL_NANOS = TimeUnit.MILLISECONDS.toNanos(5);

  private final MachineFacts facts;
  private final ProcessStarter starter;
  private final String name;
  private final Deque<Process> placeholders = new ArrayDeque<>();

  /// @param name the prefix of the scopes' names
  public SystemdScopes(MachineFacts facts, ProcessStarter starter, String name) {
    this.facts = facts;
    this.starter = starter;
    this.name = name;
  }

  /// Asks systemd for a scope, and waits until its first process has been moved there. With the
  /// plan `USER_MOVED`, which is used in a login session, that process is the node itself.
  /// Otherwise it is a placeholder process.
  @Override
  public Response requestScope(Path group, Path folder) {
    ScopePlan plan = ScopePlan.of(facts.userId(), group);
    if (plan == ScopePlan.NONE) {
      return new Response.Refused("it belongs to a service whose unit has no Delegate=yes");
    }
    Optional<Path> busctl = facts.tool("busctl");
    Optional<Path> shell = facts.tool("sh");
    if (busctl.isEmpty() || shell.isEmpty()) {
      return new Response.Refused(
          "busctl is not installed, and it is needed to ask systemd for another group");
    }
    long process = plan == ScopePlan.USER_MOVED ? facts.processId() : startPlaceholder(shell.get());
    String unit = name + "-" + process + ".scope";
    List<String> words =
        ScopeCall.commandLine(
            busctl.get(),
            plan,
            unit,
            process,
            group,
            file -> CgroupFiles.read(folder.resolve(file)));
    String error = run(words, plan.usesUserManager() ? busEnvironment() : Map.of());
    if (!error.isEmpty()) {
      return new Response.Refused("systemd gave no other group: " + error);
    }
    for (int i = 0; i < MAX_POLLS; i++) {
      String groups = facts.cgroupMembership(process);
      if (groups.contains("/" + unit)) {
        LOG.info("event=scope-given unit={} plan={}", unit, plan);
        return new Response.Granted(process, groups);
      }
      LockSupport.parkNanos(POLL_NANOS);
    }
    return new Response.Refused("systemd promised the group " + unit + ", but did not create it");
  }

  /// Starts a placeholder process to put in the scope, and returns its id. It reads a pipe from
  /// this process, so it exits when this process does.
  private long startPlaceholder(Path shell) {
    Process holder = starter.start(List.of(shell.toString(), "-c", "read -r line"), Map.of(), ROOT);
    placeholders.push(holder);
    return holder.pid();
  }

  /// The variables for the user's bus. A process that `su` or `cron` started may not have them
  /// although the bus exists.
  private Map<String, String> busEnvironment() {
    Map<String, String> environment = new HashMap<>();
    for (String variable : BUS_VARIABLES) {
      Optional.ofNullable(facts.environment().get(variable))
          .ifPresent(value -> environment.put(variable, value));
    }
    environment.putIfAbsent(RUNTIME_FOLDER, "/run/user/" + facts.userId());
    return environment;
  }

  /// @return the error message in one line; empty when the command succeeded
  private String run(List<String> words, Map<String, String> environment) {
    try {
      Process process = starter.start(words, environment, ROOT);
      process.getOutputStream().close();
      if (!process.waitFor(RESPONSE_SECONDS, TimeUnit.SECONDS)) {
        process.destroyForcibly();
        return "no answer in " + RESPONSE_SECONDS + " s";
      }
      String stderr = new String(process.getErrorStream().readAllBytes(), StandardCharsets.UTF_8);
      String line = Text.printable(stderr.strip().lines().findFirst().orElse(""));
      return process.exitValue() == 0 ? "" : line.isEmpty() ? "no reason was given" : line;
    } catch (IOException | MillraceException e) {
      return String.valueOf(e.getMessage());
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      return "interrupted";
    }
  }

  @Override
  public void close() {
    placeholders.forEach(Process::destroyForcibly);
    placeholders.clear();
  }
}
