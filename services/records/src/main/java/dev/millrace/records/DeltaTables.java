package dev.millrace.records;

import com.fasterxml.jackson.core.JsonFactory;
import com.fasterxml.jackson.core.JsonParser;
import com.fasterxml.jackson.core.JsonToken;
import dev.millrace.base.ByteUnits;
import dev.millrace.client.Files;
import dev.millrace.model.BucketName;
import dev.millrace.model.ByteRange;
import dev.millrace.model.DeltaNames;
import dev.millrace.model.KeyPaths;
import dev.millrace.model.KeyScope;
import dev.millrace.model.Listed;
import dev.millrace.model.ObjectRef;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.util.Collection;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.BiConsumer;
import java.util.function.BinaryOperator;

/// Looks up single files in the logs of a bucket's Delta tables, for a query that does not get a
/// log. It checks no rights. Thread-safe. See `docs/design/programs.md`.
public record DeltaTables(Versions versions, Files files, BucketName bucket) {
  private static final long MAX_COMMIT_BYTES = 32 * ByteUnits.MIB;
  private static final JsonFactory JSON = new JsonFactory();

  /// What a log says of a file. Of two actions in one commit, the later constant holds.
  public enum State {
    /// The file was removed, or is not committed.
    ABSENT("the log of its Delta table does not count it"),
    LIVE("it is a part of a Delta table"),
    PARTLY_DELETED("the log of its Delta table deletes some of its rows"),
    UNKNOWN("the log of its Delta table lacks the versions that say whether it counts"),
    UNREADABLE(
        "the log of its Delta table has a version that is damaged, exceeds 32 MiB or has absolute paths");

    private final String reason;

    State(String reason) {
      this.reason = reason;
    }

    public String reason() {
      return reason;
    }

    /// The reason with a remedy, for a file that is neither live nor absent.
    public String refusal() {
      return reason + ": read the table with Spark (docs/spark.md)";
    }
  }

  /// The states of those keys that are data files in the folders of a table.
  public Map<String, State> states(Collection<String> keys) {
    Map<String, Set<String>> byRoot = new TreeMap<>();
    for (String key : keys) {
      if (key.endsWith(".parquet")) {
        DeltaNames.roots(key)
            .forEach(root -> byRoot.computeIfAbsent(root, _ -> new HashSet<>()).add(key));
      }
    }
    Map<String, State> states = new TreeMap<>();
    byRoot.forEach((root, own) -> states.putAll(states(root, own)));
    return states;
  }

  /// Reads from the newest commit back, and only until each key is found.
  private Map<String, State> states(String root, Set<String> keys) {
    List<Listed> commits =
        versions
            .current(new KeyScope(bucket, root + DeltaNames.LOG))
            .filter(file ->
                DeltaNames.tableOfCommit(file.key().value()).filter(root::equals).isPresent())
            .toList()
            .reversed();
    if (commits.isEmpty()) {
      return Map.of();
    }
    long newest = version(commits.getFirst());
    State unnamed = newest == commits.size() - 1 ? State.ABSENT : State.UNKNOWN;
    Map<String, State> states = new HashMap<>();
    for (int i = 0; i < commits.size() && states.size() < keys.size(); i++) {
      Listed commit = commits.get(i);
      Map<String, State> named = new HashMap<>();
      BiConsumer<String, State> note =
          (key, state) -> {
            if (keys.contains(key)) {
              named.merge(key, state, BinaryOperator.maxBy(Comparator.naturalOrder()));
            }
          };
      if (!read(commit.in(bucket), note)) {
        unnamed = State.UNREADABLE;
        break;
      }
      boolean gap = version(commit) != newest - i;
      named.forEach((key, state) ->
          states.putIfAbsent(key, gap && state == State.LIVE ? State.UNKNOWN : state));
    }
    for (String key : keys) {
      states.putIfAbsent(key, unnamed);
    }
    return states;
  }

  /// The commits and checkpoints in a table's log, for a query to read.
  public List<ObjectRef> log(String root) {
    return versions
        .current(new KeyScope(bucket, root + DeltaNames.LOG))
        .filter(file -> file.key().value().matches("(?s).*\\.(?:json|parquet)"))
        .map(file -> file.in(bucket))
        .toList();
  }

  private static long version(Listed commit) {
    return Long.parseLong(KeyPaths.stem(KeyPaths.name(commit.key().value())));
  }

  /// Gives the key of each file that a commit adds or removes.
  ///
  /// @return whether the whole commit could be read
  public boolean read(ObjectRef commit, BiConsumer<String, State> actions) {
    String root = DeltaNames.tableOfCommit(commit.key().value()).orElseThrow();
    var bytes = new ByteArrayOutputStream();
    if (versions
        .find(commit)
        .filter(found -> found.sizeBytes() <= MAX_COMMIT_BYTES)
        .flatMap(found ->
            Versions.unlessMissing(() -> files.get(ObjectRef.of(found), ByteRange.whole(), bytes)))
        .isEmpty()) {
      return false;
    }
    // A tree would need many times the memory of the bytes.
    try (JsonParser json = JSON.createParser(bytes.toByteArray())) {
      while (json.nextToken() == JsonToken.START_OBJECT) {
        for (String action = json.nextFieldName(); action != null; action = json.nextFieldName()) {
          if (json.nextToken() == JsonToken.START_OBJECT && action.matches("add|remove")) {
            readAction(json, root, action.equals("add"), actions);
          } else {
            json.skipChildren();
          }
        }
      }
      return !json.hasCurrentToken();
    } catch (IOException | IllegalArgumentException _) {
      return false;
    }
  }

  private static void readAction(
      JsonParser json, String root, boolean adds, BiConsumer<String, State> actions)
      throws IOException {
    String path = "";
    State added = State.LIVE;
    for (String field = json.nextFieldName(); field != null; field = json.nextFieldName()) {
      boolean present = json.nextToken() != JsonToken.VALUE_NULL;
      if (field.equals("path")) {
        path = DeltaNames.decode(json.getText());
      } else if (present && field.equals("deletionVector")) {
        added = State.PARTLY_DELETED;
      }
      json.skipChildren();
    }
    if (path.startsWith("/") || path.contains(":/")) {
      throw new IOException("an absolute path may mean any file");
    }
    actions.accept(root + path, adds ? added : State.ABSENT);
  }
}
