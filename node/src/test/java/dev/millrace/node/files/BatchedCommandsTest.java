package dev.millrace.node.files;

import static org.assertj.core.api.Assertions.assertThat;

import dev.millrace.base.TaskGroup;
import dev.millrace.client.access.Capability;
import dev.millrace.client.access.Role;
import dev.millrace.node.fixture.EachShell;
import dev.millrace.node.fixture.Lab;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/// Commands on whole folders need fewer requests than the folders have files.
@Timeout(300)
final class BatchedCommandsTest {
  private static final int FILES = 300;

  @Test
  void aFolderIsCopiedMovedDeletedRestoredAndDestroyedInBatches(@TempDir Path folder)
      throws Exception {
    try (var shell = new EachShell(folder)) {
      Lab lab = shell.lab;
      lab.add("admin", Role.ADMINISTRATOR);
      lab.allow("anna", Capability.values());
      List<Integer> numbers = IntStream.range(0, FILES).boxed().toList();
      var _ = TaskGroup.map(numbers, 64, i -> Lab.put(lab.node(), "lab/own/a/" + i, "text " + i));
      Map<String, String> original = shell.read("~a/");

      assertThat(runInBatches(shell, "cp -r ~a/ ~b/")).contains("copied 300 objects");
      assertThat(runInBatches(shell, "mv -r ~b/ ~c/")).contains("moved 300 objects");
      assertThat(shell.read("~b/")).isEmpty();
      assertThat(runInBatches(shell, "rm -r ~c/")).contains("removed 300 objects");
      assertThat(shell.read("~c/")).isEmpty();
      assertThat(runInBatches(shell, "restore -r ~c/")).contains("restored 300 objects");
      assertThat(runInBatches(shell, "rm -r --versions --yes ~a/")).contains("destroyed 300");

      assertThat(shell.read("~a/")).isEmpty();
      assertThat(shell.read("~c/")).hasSize(FILES).isEqualTo(original);
    }
  }

  private static String runInBatches(EachShell shell, String line) throws Exception {
    double before = requestCount(shell.lab);
    String output = shell.run(0, line);
    assertThat(requestCount(shell.lab) - before).as(line).isStrictlyBetween(1.0, (double) FILES);
    return output;
  }

  private static double requestCount(Lab lab) throws Exception {
    var request =
        HttpRequest.newBuilder(lab.address().resolve("/metrics"))
            .version(HttpClient.Version.HTTP_1_1)
            .header("Authorization", "Bearer " + lab.token("admin"))
            .build();
    try (HttpClient http = HttpClient.newHttpClient()) {
      return http.send(request, HttpResponse.BodyHandlers.ofString())
          .body()
          .lines()
          .filter(line -> line.startsWith("millrace_http_requests_seconds_count"))
          .mapToDouble(line -> Double.parseDouble(line.substring(line.lastIndexOf(' '))))
          .sum();
    }
  }
}
