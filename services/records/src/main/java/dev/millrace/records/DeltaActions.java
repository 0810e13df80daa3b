package dev.millrace.records;

import com.fasterxml.jackson.core.JsonFactory;
import com.fasterxml.jackson.core.JsonParser;
import com.fasterxml.jackson.core.JsonToken;
import dev.millrace.model.DeltaNames;
import dev.millrace.model.DeltaProtocol;
import dev.millrace.model.KeyPaths;
import dev.millrace.records.DeltaTables.State;
import java.io.IOException;
import java.util.ArrayList;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.BiConsumer;

/// Parses one file of a Delta Lake table's transaction log: a commit, or a checkpoint that
/// summarizes earlier commits. Such a file is a sequence of JSON objects, each with one *action*:
///
/// ```
/// {"protocol": {"minReaderVersion": 1}}
/// {"add": {"path": "ward=A/part-1.parquet", "partitionValues": {"ward": "A"}}}
/// {"remove": {"path": "ward=A/part-0.parquet"}}
/// ```
///
/// The JSON is streamed, because a tree would need many times as much memory.
final class DeltaActions {
  private static final JsonFactory JSON = new JsonFactory();

  /// The two actions, called *settings* here, that decide whether Millrace can read a table. The
  /// newest of each kind applies.
  enum Setting {
    PROTOCOL,
    METADATA
  }

  private final BiConsumer<String, State> files;
  private final Map<Setting, Boolean> supported = new EnumMap<>(Setting.class);
  private final List<String> sidecars = new ArrayList<>();

  private DeltaActions(BiConsumer<String, State> files) {
    this.files = files;
  }

  /// Parses a log file. Returns empty if its JSON is malformed, or if it gives a data file's path
  /// in absolute form.
  ///
  /// @param files receives the relative path and the new state of each data file that is added or
  ///   removed
  static Optional<DeltaActions> parse(byte[] bytes, BiConsumer<String, State> files) {
    var actions = new DeltaActions(files);
    try (JsonParser json = JSON.createParser(bytes)) {
      while (json.nextToken() == JsonToken.START_OBJECT) {
        for (String action = json.nextFieldName(); action != null; action = json.nextFieldName()) {
          if (json.nextToken() == JsonToken.START_OBJECT) {
            actions.read(action, json);
          }
          json.skipChildren();
        }
      }
      // If a token is left, the loop stopped at something other than an object or the file's end.
      return json.hasCurrentToken() ? Optional.empty() : Optional.of(actions);
    } catch (IOException | IllegalArgumentException _) {
      return Optional.empty();
    }
  }

  /// Returns whether Millrace supports each of the settings in this file.
  Map<Setting, Boolean> supportedSettings() {
    return Map.copyOf(supported);
  }

  /// The names of the files that hold the rest of this checkpoint.
  List<String> sidecars() {
    return List.copyOf(sidecars);
  }

  private void read(String action, JsonParser json) throws IOException {
    switch (action) {
      case "add", "remove", "sidecar" -> readFile(action, json);
      case "protocol" -> supported.put(Setting.PROTOCOL, isSupported(json));
      case "metaData" -> supported.put(Setting.METADATA, isSupported(json));
      default -> {}
    }
  }

  /// Reads the fields of a `protocol` or `metaData` action, and returns whether Millrace supports
  /// them all. It calls itself for the nested `configuration` object. Column mapping, which gives
  /// columns other names in the data files, isn't supported, so its mode must be `none` or empty. A
  /// `readerFeatures` or `configuration` of another JSON type, such as null, is ignored.
  private static boolean isSupported(JsonParser json) throws IOException {
    boolean all = true;
    for (String field = json.nextFieldName(); field != null; field = json.nextFieldName()) {
      JsonToken value = json.nextToken();
      all &=
          switch (field) {
            case "minReaderVersion" -> json.getValueAsLong() <= DeltaProtocol.MAX_READER_VERSION;
            case "readerFeatures" -> value != JsonToken.START_ARRAY || areKnownFeatures(json);
            case "configuration" -> value != JsonToken.START_OBJECT || isSupported(json);
            case "delta.columnMapping.mode" -> json.getValueAsString("").matches("none|");
            default -> true;
          };
      json.skipChildren();
    }
    return all;
  }

  private static boolean areKnownFeatures(JsonParser json) throws IOException {
    boolean all = true;
    while (json.nextToken() != JsonToken.END_ARRAY) {
      all &= DeltaProtocol.READER_FEATURES.contains(json.getText());
      json.skipChildren();
    }
    return all;
  }

  /// Reads an `add`, `remove` or `sidecar` action. A sidecar's name is collected in `sidecars`, and
  /// a data file is passed to `files` together with its state after the action.
  private void readFile(String action, JsonParser json) throws IOException {
    String path = "";
    State added = State.LIVE;
    List<String> partitionFolderPrefixes = new ArrayList<>();
    for (String field = json.nextFieldName(); field != null; field = json.nextFieldName()) {
      JsonToken value = json.nextToken();
      if (field.equals("path")) {
        path = DeltaNames.decode(json.getText());
      } else if (value != JsonToken.VALUE_NULL && field.equals("deletionVector")) {
        // A deletion vector marks some of the file's rows as deleted.
        added = State.PARTLY_DELETED;
      } else if (value == JsonToken.START_OBJECT && field.equals("partitionValues")) {
        // For a partition column `ward`, collect `/ward=`, which the file's path must contain.
        while (json.nextFieldName() != null) {
          partitionFolderPrefixes.add("/" + json.currentName() + "=");
          json.nextToken();
          json.skipChildren();
        }
      }
      json.skipChildren();
    }
    if (action.equals("sidecar")) {
      sidecars.add(KeyPaths.name(path));
    } else if (path.startsWith("/") || path.contains(":/")) {
      throw new IOException("an absolute path may mean any file");
    } else if (action.equals("remove")) {
      files.accept(path, State.ABSENT);
    } else {
      // A query takes the values of partition columns from the folder names, so a file whose path
      // doesn't show all its partitions is unsupported.
      files.accept(
          path,
          partitionFolderPrefixes.stream().allMatch(("/" + path)::contains)
              ? added
              : State.UNSUPPORTED);
    }
  }
}
