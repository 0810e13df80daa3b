package dev.millrace.console.analyses;

import static java.nio.charset.StandardCharsets.UTF_8;

import dev.millrace.console.files.Folder;
import dev.millrace.console.frame.Url;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;

/// The recordings of one patient or device in the list.
///
/// @param folder the one that has them, or the listed one when a column names the person
/// @param person the value of that column
public record RecordingGroup(Folder folder, Optional<String> person, List<RecordingRow> rows) {
  private static final int MOST_PERSONS_OF_FILE = 256;

  /// The folders, and then the persons.
  ///
  /// @param byPerson whether a table is listed under each person that it names
  static List<RecordingGroup> of(Folder listed, List<RecordingRow> rows, boolean byPerson) {
    Map<String, List<RecordingRow>> persons = new TreeMap<>();
    Map<Folder, List<RecordingRow>> folders = new TreeMap<>(Comparator.comparing(Folder::prefix));
    for (RecordingRow row : rows) {
      if (byPerson && !row.persons().isEmpty()) {
        row.persons().stream()
            .limit(MOST_PERSONS_OF_FILE)
            .forEach(name -> persons.computeIfAbsent(name, _ -> new ArrayList<>()).add(row));
      } else {
        Folder parent = Folder.containing(listed.bucket(), row.file().key().value());
        folders.computeIfAbsent(parent, _ -> new ArrayList<>()).add(row);
      }
    }
    List<RecordingGroup> groups = new ArrayList<>();
    folders.forEach((folder, own) -> groups.add(new RecordingGroup(folder, Optional.empty(), own)));
    persons.forEach((name, own) -> groups.add(new RecordingGroup(listed, Optional.of(name), own)));
    return groups;
  }

  /// The row as a part of an `id`. htmx puts ids into selectors without escaping them.
  public String elementId(RecordingRow row) {
    HexFormat hex = HexFormat.of();
    return hex.formatHex(row.file().key().value().getBytes(UTF_8))
        + person.map(name -> "-" + hex.formatHex(name.getBytes(UTF_8))).orElse("");
  }

  public String name(RecordingRow row) {
    return person.isPresent() ? folder.relative(row.file().key().value()) : row.fileName();
  }

  /// Under a person, the result opens with that person's charts.
  public String url(RecordingRow row) {
    return person
        .map(name -> Url.of(row.url(), "person", row.persons().indexOf(name)))
        .orElseGet(row::url);
  }
}
