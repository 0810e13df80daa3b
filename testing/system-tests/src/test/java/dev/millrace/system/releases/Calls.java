package dev.millrace.system.releases;

import dev.millrace.home.RunningNode;
import dev.millrace.system.process.Cli;
import dev.millrace.testkit.Await;
import dev.millrace.testkit.FakeWebhook;
import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import tools.jackson.databind.DeserializationFeature;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.ObjectMapper;
import tools.jackson.databind.json.JsonMapper;
import tools.jackson.databind.node.MissingNode;

/// Makes the calls of `calls.txt` at a cluster of `millrace local`, and notes the status and the
/// fields of each answer. That file explains its lines.
final class Calls implements AutoCloseable {
  private static final ObjectMapper JSON =
      JsonMapper.builder().disable(DeserializationFeature.FAIL_ON_TRAILING_TOKENS).build();
  private static final Pattern VARIABLE = Pattern.compile("\\{(\\w+)}");
  private static final Pattern OFFERED_HEADER =
      Pattern.compile("x-millrace-.*|etag|last-modified|content-range|accept-ranges");

  /// The variables of a command's environment, and its words.
  private static final Pattern COMMAND = Pattern.compile("((?:\\w+=\\S+ )*)millrace (.*)");

  /// @param entries for the [Offer]
  private record Answer(boolean succeeded, List<String> entries, String body) {}

  private final Cli cli;
  private final FakeWebhook webhook = new FakeWebhook();
  private final Map<String, String> variables = new HashMap<>();
  private final HttpClient http =
      HttpClient.newBuilder().version(HttpClient.Version.HTTP_1_1).build();

  Calls(Cli cli) throws IOException {
    this.cli = cli;
    variables.put("work", cli.work().toString());
    variables.put("webhook", webhook.url());
  }

  void addTo(Offer offer, String script) throws Exception {
    variables.put("api", address().toString());
    JsonNode last = MissingNode.getInstance();
    String lastCall = "";
    for (String line : script.lines().filter(text -> !text.matches("|#.*")).toList()) {
      String[] words = line.split(" ", 2);
      switch (words[0]) {
        case "let" -> {
          String[] sides = words[1].split(" = ", 2);
          variables.put(sides[0], last.at(sides[1]).asString("missing"));
        }
        case "omit" -> offer.remove(lastCall, words[1]);
        case "sh" -> offer.add(line, "exit " + cli.shell(expand(words[1])).status());
        case "status" -> {
          Answer answer = call(words[1]);
          offer.add(words[1], answer.entries().getFirst());
          last = json(answer);
        }
        case "until" ->
            last = add(offer, words[1], Await.until(line, () -> call(words[1]), Answer::succeeded));
        default -> {
          last = add(offer, line, call(line));
          lastCall = line;
        }
      }
    }
  }

  /// Makes a call without noting it.
  JsonNode answerTo(String line) throws Exception {
    return json(call(line));
  }

  private static JsonNode add(Offer offer, String call, Answer answer) throws IOException {
    answer.entries().forEach(entry -> offer.add(call, entry));
    JsonNode json = json(answer);
    addFields(offer, call, "", json);
    return json;
  }

  private static JsonNode json(Answer answer) throws IOException {
    boolean isJson = answer.body().startsWith("{") || answer.body().startsWith("[");
    return isJson ? JSON.readTree(answer.body()) : MissingNode.getInstance();
  }

  private static void addFields(Offer offer, String call, String path, JsonNode value) {
    if (value.isArray()) {
      value.forEach(element -> addFields(offer, call, path + "[]", element));
    }
    for (Map.Entry<String, JsonNode> field : value.properties()) {
      offer.add(call, path + "." + field.getKey());
      addFields(offer, call, path + "." + field.getKey(), field.getValue());
    }
  }

  private String expand(String text) {
    return VARIABLE
        .matcher(text)
        .replaceAll(
            name -> Matcher.quoteReplacement(variables.getOrDefault(name.group(1), name.group())));
  }

  private Answer call(String line) throws Exception {
    Matcher command = COMMAND.matcher(expand(line));
    if (!command.matches()) {
      return request(expand(line));
    }
    Cli.Result result = cli.shell(command.group(1) + "\"$MILLRACE\" " + command.group(2));
    if (result.status() != 0) {
      System.out.print(line + ": " + result.err());
    }
    return new Answer(result.status() == 0, List.of("exit " + result.status()), result.out());
  }

  private Answer request(String line) throws Exception {
    List<String> parts = List.of(line.split(" \\| ", -1));
    String[] words = parts.getFirst().split(" ", 3);
    String token = Files.readString(RunningNode.tokenFile(home())).strip();
    HttpRequest.Builder request =
        HttpRequest.newBuilder(address().resolve(words[1]))
            .header("Authorization", "Bearer " + token)
            .method(
                words[0], HttpRequest.BodyPublishers.ofString(words.length > 2 ? words[2] : ""));
    parts.stream().skip(1).forEach(header -> request.headers(header.split(": ", 2)));
    HttpResponse<String> response =
        http.send(request.build(), HttpResponse.BodyHandlers.ofString());
    List<String> entries = new ArrayList<>(List.of("status " + response.statusCode()));
    response.headers().map().keySet().stream()
        .filter(OFFERED_HEADER.asMatchPredicate())
        .forEach(name -> entries.add("header " + name));
    boolean succeeded = response.statusCode() < 300;
    if (!succeeded) {
      System.out.println(line + ": " + response.body());
    }
    return new Answer(succeeded, entries, response.body());
  }

  private Path home() {
    return cli.home().resolve("local/1");
  }

  private URI address() {
    return RunningNode.find(home()).orElseThrow().address();
  }

  @Override
  public void close() {
    http.close();
    webhook.close();
  }
}
