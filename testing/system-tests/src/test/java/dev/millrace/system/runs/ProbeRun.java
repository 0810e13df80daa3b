package dev.millrace.system.runs;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import dev.millrace.client.Millrace;
import dev.millrace.client.Steps;
import dev.millrace.client.remote.Gateway;
import dev.millrace.client.remote.RemoteMillrace;
import dev.millrace.home.RunningNode;
import dev.millrace.model.BucketName;
import dev.millrace.model.JobInfo;
import dev.millrace.model.ObjectKey;
import dev.millrace.model.ObjectRef;
import dev.millrace.model.Step;
import dev.millrace.model.TaskLimits;
import dev.millrace.system.process.Cli;
import dev.millrace.testkit.Await;
import dev.millrace.testkit.Checkout;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.Callable;
import java.util.concurrent.FutureTask;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.Stream;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.ObjectMapper;

/// Runs a piece of Python code once, as one [RunKind] and in the way that a user would.
///
/// The code can use three names that hide the differences between the kinds: `result` is an
/// unbuffered file that becomes the stored output, `log` is a buffered stream that goes to the job
/// log, and `pause()` blocks until the test calls [#resume].
final class ProbeRun implements AutoCloseable {
  private static final AtomicInteger NUMBERS = new AtomicInteger();
  private static final ObjectMapper JSON = new ObjectMapper();
  private static final String COMMAND = "python3 \"$MILLRACE_PROGRAM\"/probe.py";

  private static final String CALLER =
      """
      import millrace, sys
      options = {"no_clobber": True} if sys.argv[3] == "true" else {}
      options |= zip(("memory", "processes", "cores", "scratch", "max_output", "seconds"), map(int, sys.argv[5:]))
      with millrace.connect().executor(output=sys.argv[2], environment=sys.argv[4] or None, **options) as executor:
          executor.submit(exec, open(sys.argv[1]).read(), {}).result()
      """;

  private final Cli cli;
  private final ProcessHandle node;
  private final RunKind kind;
  private final String environment;
  private final TaskLimits limits;
  private final String name = "probe" + NUMBERS.incrementAndGet();
  private final String pauseSeconds = "9999." + name.substring("probe".length());
  private final String inputs = "mr://lab/" + name + "/in/";
  private final String outputs = "mr://lab/" + name + "/out/";
  private final List<String> earlierJobs;
  private final FutureTask<Cli.Result> client;

  /// Starts the run. No other job may start on the node until it is closed.
  ///
  /// @param environment the name of an environment, or an empty string
  /// @param protects whether to ask that no file be replaced, where that is not the default
  ProbeRun(
      Cli cli,
      ProcessHandle node,
      RunKind kind,
      String environment,
      String code,
      boolean protects,
      TaskLimits limits)
      throws Exception {
    this.cli = cli;
    this.node = node;
    this.kind = kind;
    this.environment = environment;
    this.limits = limits;
    Path script = Files.createDirectory(cli.work().resolve(name)).resolve("probe.py");
    Files.writeString(script, preamble() + code);
    put(inputs + "result", name);
    earlierJobs = jobs();
    client = new FutureTask<>(submission(script, protects));
    Thread.ofVirtual().start(client);
  }

  private String preamble() {
    return """
    import os, subprocess, sys
    stores_files = %s
    result = open("result" if stores_files else os.dup(1), "ab", buffering=0)
    log = sys.%s
    def pause(): subprocess.run(["sleep", "%s"])
    """
        .formatted(
            kind.storesFiles() ? "True" : "False",
            kind.storesFiles() && kind != RunKind.STEP ? "stdout" : "stderr",
            pauseSeconds);
  }

  private Callable<Cli.Result> submission(Path script, boolean protects) {
    List<String> program =
        words(
            List.of(
                "--exec",
                COMMAND,
                "--ship",
                script.toString(),
                "--memory=" + limits.memoryBytes(),
                "--processes=" + limits.processes(),
                "--cores=" + limits.milliCores() / 1000,
                "--scratch=" + limits.scratchBytes(),
                "--max-output=" + limits.outputBytes(),
                "--time=" + limits.timeMillis() / 1000 + "s"),
            environment.isEmpty() ? List.of() : List.of("--environment", environment));
    List<String> run = words(protects ? List.of("run", "--no-clobber") : List.of("run"), program);
    return switch (kind) {
      case COMMAND -> () -> run(run, inputs + "result", "-o", outputs + "result");
      case FILES -> () -> run(run, "--files", inputs + "result", "-o", outputs);
      case EACH -> () -> run(run, "--each", inputs, "-o", outputs);
      case RULE ->
          () -> {
            succeed(run(words(List.of("rules", "add", name, inputs, "-o", outputs), program)));
            Cli.Result waited = cli.run("rules", "wait", name);
            return new Cli.Result(waited.status(), "", waited.err() + cli.run("job", job()).out());
          };
      case STEP -> () -> runStep(Files.readString(script));
      case CALL ->
          () ->
              cli.shell(
                  Map.of(
                      "CALLER", CALLER,
                      "PYTHONPATH", Checkout.resolve("clients/python/src").toString(),
                      "XDG_CACHE_HOME", cli.work().toString()),
                  "/usr/bin/python3 -B -c \"$CALLER\" '%s' %s %s '%s' %d %d %d %d %d %d"
                      .formatted(
                          script,
                          outputs,
                          protects,
                          environment,
                          limits.memoryBytes(),
                          limits.processes(),
                          limits.milliCores() / 1000,
                          limits.scratchBytes(),
                          limits.outputBytes(),
                          limits.timeMillis() / 1000));
    };
  }

  /// Runs the code as a step, and reports its end as a command would.
  private Cli.Result runStep(String code) throws Exception {
    var lab = new BucketName("lab");
    Step step =
        Step.of(List.of("python3", "-c", code))
            .withVariables(Map.of("TMPDIR", "/tmp"))
            .withWorkingDirectory("/data")
            .withBinds(List.of(new Step.Bind("/data", lab, name + "/out/", true)));
    Gateway gateway = RunningNode.find(cli.home()).orElseThrow().gateway(cli.home(), false);
    try (Millrace millrace = RemoteMillrace.of(gateway)) {
      var steps = new Steps(millrace.jobs(), millrace.files());
      var err = new ByteArrayOutputStream();
      JobInfo job =
          steps.follow(
              steps.submit(step, image(), limits).job().id(),
              OutputStream.nullOutputStream(),
              err,
              false);
      int status = job.failure().isPresent() ? 1 : job.stepResult().orElseThrow().exitStatus();
      return new Cli.Result(status, "", job.failure().orElse("") + err.toString(UTF_8));
    }
  }

  private ObjectRef image() throws IOException, InterruptedException {
    JsonNode stored = JSON.readTree(succeed(cli.run("environments", "ls", "--json")).out()).get(0);
    return ObjectRef.current(
        new BucketName(stored.get("bucket").asString()),
        new ObjectKey(stored.get("key").asString()));
  }

  /// Waits for the end. Standard error has the notes and warnings that the user gets.
  Cli.Result await() throws Exception {
    return client.get();
  }

  /// Waits until the run has succeeded, and returns its notes and warnings.
  String awaitSuccess() throws Exception {
    return succeed(await()).err();
  }

  /// Waits until the code has called `pause()`.
  void awaitPause() throws Exception {
    Await.until("a pause", () -> client.isDone() || sleeper().isPresent(), Boolean::booleanValue);
    assertThat(client.isDone() ? Optional.of(await()) : Optional.empty()).isEmpty();
  }

  void resume() {
    sleeper().orElseThrow().destroyForcibly();
  }

  void awaitLog(String text) throws Exception {
    String job = job();
    Await.until("the log", () -> cli.run("logs", job).out(), log -> log.contains(text));
  }

  void cancel() throws Exception {
    succeed(kind == RunKind.RULE ? cli.run("rules", "rm", name) : cli.run("cancel", job()));
  }

  /// The stored output, if there is one.
  Optional<String> output() throws Exception {
    Cli.Result read = cli.run("cat", outputs + "result");
    return read.status() == 0 ? Optional.of(read.out()) : Optional.empty();
  }

  /// Stores a file under the output's name, as someone else would.
  void saveOutput(String content) throws Exception {
    put(outputs + "result", content);
  }

  /// Stops whatever is left after a failed test. The commands fail if nothing is.
  @Override
  public void close() throws IOException {
    try {
      if (kind == RunKind.RULE) {
        cli.run("rules", "rm", name);
      } else if (!client.isDone()) {
        cli.run("cancel", job());
      }
    } catch (InterruptedException _) {
      Thread.currentThread().interrupt();
    }
  }

  private Optional<ProcessHandle> sleeper() {
    return node.descendants()
        .filter(process -> process.info().commandLine().orElse("").endsWith(" " + pauseSeconds))
        .findFirst();
  }

  /// The first job that this run has submitted.
  private String job() throws IOException, InterruptedException {
    return jobs().stream().filter(id -> !earlierJobs.contains(id)).toList().getLast();
  }

  private List<String> jobs() throws IOException, InterruptedException {
    JsonNode jobs = JSON.readTree(succeed(cli.run("jobs", "--json")).out());
    return jobs.valueStream().map(job -> job.get("id").asString()).toList();
  }

  private void put(String target, String content) throws IOException, InterruptedException {
    Path file = Files.writeString(cli.work().resolve(name + ".txt"), content);
    succeed(cli.run("put", file.toString(), target));
  }

  private Cli.Result run(List<String> first, String... more) throws Exception {
    return cli.run(words(first, List.of(more)).toArray(String[]::new));
  }

  private static List<String> words(List<String> first, List<String> more) {
    return Stream.concat(first.stream(), more.stream()).toList();
  }

  private static Cli.Result succeed(Cli.Result result) {
    assertThat(result.status()).as(result.err()).isZero();
    return result;
  }
}
