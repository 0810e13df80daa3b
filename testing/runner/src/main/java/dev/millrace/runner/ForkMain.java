package dev.millrace.runner;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStream;
import java.io.InputStreamReader;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.platform.engine.TestExecutionResult;
import org.junit.platform.engine.discovery.DiscoverySelectors;
import org.junit.platform.launcher.Launcher;
import org.junit.platform.launcher.TestExecutionListener;
import org.junit.platform.launcher.TestIdentifier;
import org.junit.platform.launcher.core.LauncherDiscoveryRequestBuilder;
import org.junit.platform.launcher.core.LauncherFactory;

/// The main class of a JVM that runs tests. Each line of its input has the tags of a class and the
/// ids of its methods, separated by tabs. The output of that class ends with a line that begins
/// with [#END]. At the end of its input the JVM ends, also in the middle of a test.
final class ForkMain implements TestExecutionListener {
  static final String END = "#end-of-class ";
  static final String FAILED = "#failed ";

  private final AtomicInteger tests = new AtomicInteger();
  private final AtomicInteger failures = new AtomicInteger();
  private final Map<String, Long> startNanos = new ConcurrentHashMap<>();

  private ForkMain() {}

  static void main() throws IOException {
    Launcher launcher = LauncherFactory.create();
    var input = new BufferedReader(new InputStreamReader(System.in, UTF_8));
    System.setIn(InputStream.nullInputStream());
    for (String line = input.readLine(); line != null; line = input.readLine()) {
      List<String> words = List.of(line.split("\t", -1));
      System.setProperty("millrace.test.tags", words.getFirst());
      Thread.ofPlatform()
          .name("tests")
          .start(() -> new ForkMain().run(launcher, words.subList(1, words.size())));
    }
    ProcessHandle.current().descendants().forEach(ProcessHandle::destroyForcibly);
    System.exit(0);
  }

  private void run(Launcher launcher, List<String> ids) {
    try {
      var selectors = ids.stream().map(DiscoverySelectors::selectUniqueId).toList();
      launcher.execute(
          LauncherDiscoveryRequestBuilder.request().selectors(selectors).build(), this);
    } catch (RuntimeException | Error e) {
      fail("JUnit", e);
    } finally {
      System.out.println("\n" + END + tests + " " + failures);
    }
  }

  @Override
  public void executionStarted(TestIdentifier test) {
    if (test.isTest()) {
      tests.incrementAndGet();
      startNanos.put(test.getUniqueId(), System.nanoTime());
      System.out.println("#started " + test.getLegacyReportingName());
    }
  }

  @Override
  public void executionSkipped(TestIdentifier test, String reason) {
    fail(test.getLegacyReportingName(), new AssertionError("skipped: " + reason));
  }

  @Override
  public void executionFinished(TestIdentifier test, TestExecutionResult result) {
    result.getThrowable().ifPresent(failure -> fail(test.getLegacyReportingName(), failure));
    Long start = startNanos.remove(test.getUniqueId());
    if (start != null) {
      long millis = TimeUnit.NANOSECONDS.toMillis(System.nanoTime() - start);
      System.out.println("#ended " + test.getLegacyReportingName() + " after " + millis + " ms");
    }
  }

  private void fail(String name, Throwable failure) {
    failures.incrementAndGet();
    System.out.println("\n" + FAILED + name);
    failure.printStackTrace(System.out); // NOLINT: this is the log of the test
  }
}
