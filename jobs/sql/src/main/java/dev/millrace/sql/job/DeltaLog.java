package dev.millrace.sql.job;

import com.fasterxml.jackson.core.JacksonException;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.MappingIterator;
import com.fasterxml.jackson.databind.ObjectMapper;
import dev.millrace.base.Text;
import dev.millrace.model.DeltaNames;
import dev.millrace.model.DeltaProtocol;
import dev.millrace.model.DeltaSegment;
import dev.millrace.model.KeyPaths;
import dev.millrace.sql.Column;
import dev.millrace.sql.SqlQuotes;
import dev.millrace.sql.StoredName;
import dev.millrace.sql.engine.Engine;
import dev.millrace.tables.BadRecording;
import dev.millrace.tables.Source;
import dev.millrace.tables.TableFile;
import java.io.CharConversionException;
import java.io.IOException;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Deque;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.StringJoiner;
import java.util.TreeMap;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/// Replays the logs of Delta tables, whose folders also hold the files that were replaced. See
/// "Delta Transaction Log Protocol", the actions `add`, `remove`, `metaData`, `protocol` and
/// `sidecar`. Used for one name.
final class DeltaLog {
  private static final Pattern LOG = Pattern.compile("(?s)(.*/|)_delta_log/.*");
  private static final Map<String, String> TYPES =
      Map.ofEntries(
          Map.entry("string", "VARCHAR"),
          Map.entry("byte", "BIGINT"),
          Map.entry("short", "BIGINT"),
          Map.entry("integer", "BIGINT"),
          Map.entry("long", "BIGINT"),
          Map.entry("float", "FLOAT"),
          Map.entry("double", "DOUBLE"),
          Map.entry("boolean", "BOOLEAN"),
          Map.entry("date", "DATE"),
          Map.entry("timestamp", "TIMESTAMPTZ"),
          Map.entry("timestamp_ntz", "TIMESTAMP"));

  /// Converts a Parquet file of the log to JSON actions.
  interface ParquetActions {
    Source asJson(Source file) throws IOException;
  }

  private final TableFiles table;
  private final ParquetActions parquet;
  private final Map<String, List<Source>> logsByRoot = new TreeMap<>();
  private final Map<String, String> partitions = new HashMap<>();
  private final Map<String, String> columns = new LinkedHashMap<>();
  private boolean empty;

  /// @param inputs all inputs of the job, in the order of their labels
  DeltaLog(TableFiles table, Collection<? extends Source> inputs, ParquetActions parquet) {
    this.parquet = parquet;
    this.table = table;
    for (Source file : inputs) {
      Matcher log = LOG.matcher(file.name());
      if (log.matches() && !table.isAnswered(file.name(), "skip")) {
        logsByRoot.computeIfAbsent(log.group(1), _ -> new ArrayList<>()).add(file);
      }
    }
  }

  /// The files without the logs, and without the files that a log does not count. When no row is
  /// left, one replaced file stays, for its columns.
  ///
  /// @throws BadRecording when a log needs more than this class knows
  List<Source> currentFiles(List<Source> files) throws IOException {
    logsByRoot.keySet().removeIf(root -> files.stream().noneMatch(file -> belongs(file, root)));
    List<Source> current = new ArrayList<>(files);
    for (var log : logsByRoot.entrySet()) {
      String root = log.getKey();
      var segment =
          DeltaSegment.of(root, log.getValue(), Source::name)
              .orElseThrow(
                  () -> unreadable(root, "the log of this Delta table lacks some of its versions"));
      Set<String> live = replay(root, segment);
      current.removeIf(file -> file.name().startsWith(root) && !live.remove(file.name()));
      String part = namedPart(root, files);
      live.removeIf(label ->
          !table.name().selects(label)
              || !label.startsWith(part)
              || table.isAnswered(label, "skip"));
      if (!live.isEmpty()) {
        throw new BadRecording(
            live.iterator().next(),
            "the Delta log lists it, but it is not among the input files",
            "specify the table's whole folder, or store the file again");
      }
      table
          .notes()
          .accept(
              "%s: it is a Delta table, whose version %s is read%s"
                  .formatted(
                      root.isEmpty() ? table.name().text() : root,
                      segment.version(),
                      part.equals(root) ? "" : ", only in " + part));
    }
    empty = current.isEmpty();
    return empty ? files.stream().filter(DeltaLog::isData).limit(1).toList() : current;
  }

  /// Whether a file is in the table's log, in its own folder, or in one of its partitions.
  private static boolean belongs(Source file, String root) {
    return file.name().startsWith(root + DeltaNames.LOG)
        || (isData(file) && DeltaNames.roots(file.name()).contains(root));
  }

  private static boolean isData(Source file) {
    return file.name().endsWith(".parquet") && !LOG.matcher(file.name()).matches();
  }

  /// `'{}'` does not say which folder was named, so its files have to.
  private String namedPart(String root, List<Source> files) {
    String common =
        KeyPaths.commonParent(
            files.stream()
                .filter(DeltaLog::isData)
                .map(Source::name)
                .filter(it -> it.startsWith(root)));
    return table.name().meansInputs()
            && root.startsWith(StoredName.SCHEME)
            && common.startsWith(root)
        ? common
        : root;
  }

  boolean isOneTable(List<Source> files) {
    return logsByRoot.keySet().stream()
        .anyMatch(root -> files.stream().allMatch(file -> belongs(file, root)));
  }

  /// The types of the partition columns.
  Map<String, String> partitions() {
    return partitions;
  }

  /// Adds the columns that the schema has got since the files were written.
  String completed(String rows, Engine engine) throws IOException {
    var cells = new StringJoiner(", ").add("*");
    if (!columns.isEmpty()) {
      List<Column> present = engine.describe("(" + rows + ")");
      columns.forEach((name, type) -> {
        if (present.stream().noneMatch(column -> column.name().equalsIgnoreCase(name))) {
          cells.add("NULL::" + type + " AS " + SqlQuotes.identifier(name));
        }
      });
    }
    return "SELECT " + cells + " FROM (" + rows + ")" + (empty ? " LIMIT 0" : "");
  }

  private void declare(String root, JsonNode schema, JsonNode partitionColumns) {
    Set<String> partitioned = new HashSet<>();
    partitionColumns.forEach(name -> partitioned.add(name.asText()));
    for (JsonNode field : schema.path("fields")) {
      String name = field.path("name").asText();
      String word = field.path("type").asText();
      String type =
          word.matches("decimal\\(\\d+, ?\\d+\\)") ? word : TYPES.getOrDefault(word, "VARCHAR");
      if (!partitioned.contains(name)) {
        columns.putIfAbsent(name, type);
      } else if (!partitions.computeIfAbsent(name, _ -> type).equals(type)) {
        throw new BadRecording(
            root,
            "another Delta table gives its column " + name + " another type",
            "query each table separately");
      }
    }
  }

  private Set<String> replay(String root, DeltaSegment<Source> segment) throws IOException {
    Set<String> live = new HashSet<>();
    var reader = new ObjectMapper().readerFor(JsonNode.class);
    JsonNode schema = reader.missingNode();
    JsonNode partitionColumns = schema;
    JsonNode protocol = schema;
    Deque<Source> pending = new ArrayDeque<>(segment.files());
    while (!pending.isEmpty()) {
      Source file = pending.pop();
      Source commit = file.name().endsWith(".parquet") ? parquet.asJson(file) : file;
      try (MappingIterator<JsonNode> actions = reader.readValues(commit.stream(0))) {
        while (actions.hasNextValue()) {
          JsonNode action = actions.nextValue();
          requirePlain(root, action);
          if (action.hasNonNull("add")) {
            live.add(root + path(action.path("add")));
          } else if (action.hasNonNull("remove")) {
            live.remove(root + path(action.path("remove")));
          } else if (action.hasNonNull("metaData")) {
            schema = reader.readTree(action.at("/metaData/schemaString").asText());
            partitionColumns = action.at("/metaData/partitionColumns");
          } else if (action.hasNonNull("protocol")) {
            protocol = action.path("protocol");
          } else if (action.hasNonNull("sidecar") && segment.files().contains(file)) {
            pending.push(sidecar(root, path(action.path("sidecar"))));
          }
        }
      } catch (JacksonException | CharConversionException | IllegalArgumentException _) {
        throw TableFile.damaged(commit.name());
      }
    }
    requireSupported(root, protocol);
    declare(root, schema, partitionColumns);
    return live;
  }

  private Source sidecar(String root, String path) {
    String label = root + DeltaNames.LOG + "_sidecars/" + KeyPaths.name(path);
    return logsByRoot.getOrDefault(root, List.of()).stream()
        .filter(file -> file.name().equals(label))
        .findFirst()
        .orElseThrow(() ->
            new BadRecording(
                label, "this part of a Delta checkpoint is missing", "store the file again"));
  }

  private static void requireSupported(String root, JsonNode protocol) {
    long version = protocol.path("minReaderVersion").asLong();
    if (version > DeltaProtocol.MAX_READER_VERSION) {
      throw unreadable(
          root, "this Delta table needs reader version " + version + ", which is not supported");
    }
    for (JsonNode feature : protocol.path("readerFeatures")) {
      if (!DeltaProtocol.READER_FEATURES.contains(feature.asText())) {
        throw unreadable(
            root,
            "this Delta table needs the reader feature '%s', which is not supported"
                .formatted(Text.printable(feature.asText())));
      }
    }
  }

  private static String path(JsonNode file) {
    return DeltaNames.decode(file.path("path").asText());
  }

  private static void requirePlain(String root, JsonNode action) {
    JsonNode added = action.path("add");
    if (added.hasNonNull("deletionVector")) {
      throw unreadable(root, "this Delta table has deletion vectors");
    }
    if (!action
        .at("/metaData/configuration/delta.columnMapping.mode")
        .asText("")
        .matches("none|")) {
      throw unreadable(root, "this Delta table uses column mapping");
    }
    if (added.path("partitionValues").properties().stream()
        .anyMatch(value -> !("/" + path(added)).contains("/" + value.getKey() + "="))) {
      throw unreadable(root, "the folders of this Delta table do not show its partitions");
    }
  }

  static BadRecording unreadable(String what, String why) {
    return new BadRecording(
        what,
        why,
        "read the table with Spark (docs/spark.md), or name its current files one by one");
  }
}
