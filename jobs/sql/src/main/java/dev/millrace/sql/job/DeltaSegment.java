package dev.millrace.sql.job;

import dev.millrace.model.DeltaNames;
import dev.millrace.tables.Source;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/// The files of a Delta log that add up to its newest version: the last complete checkpoint and the
/// commits after it, or all commits if the log has not been cleaned up.
///
/// @param files in the order in which they are replayed
record DeltaSegment(long version, List<Source> files) {
  private static final Pattern NAME =
      Pattern.compile(
          "00(?<version>\\d{18})\\.(?:(?<commit>json)|checkpoint(?:\\.\\d{10}\\.(?<parts>\\d{10})|\\.[-\\p{XDigit}]{36})?\\.(?:parquet|json))");

  /// Chooses among the files in a table's log. Fails if a needed version is missing.
  static DeltaSegment of(String root, List<Source> log) {
    var commits = new TreeMap<Long, Source>();
    var checkpoints = new TreeMap<Long, List<Source>>();
    Map<List<Long>, List<Source>> multipart = new HashMap<>();
    long newest = -1;
    for (Source file : log) {
      Matcher name = NAME.matcher(file.name().substring((root + DeltaNames.LOG).length()));
      if (!name.matches()) {
        continue;
      }
      long version = Long.parseLong(name.group("version"));
      newest = Math.max(newest, version);
      if (name.group("commit") != null) {
        commits.put(version, file);
      } else if (name.group("parts") == null) {
        checkpoints.put(version, List.of(file));
      } else {
        long count = Long.parseLong(name.group("parts"));
        List<Source> parts =
            multipart.computeIfAbsent(List.of(version, count), _ -> new ArrayList<>());
        parts.add(file);
        if (parts.size() == count) {
          checkpoints.put(version, parts);
        }
      }
    }
    long base = checkpoints.isEmpty() || commits.size() == newest + 1 ? -1 : checkpoints.lastKey();
    var later = commits.tailMap(base, false).values();
    if (newest < 0 || later.size() != newest - base) {
      throw DeltaLog.unreadable(root, "the log of this Delta table lacks some of its versions");
    }
    List<Source> files = new ArrayList<>(checkpoints.getOrDefault(base, List.of()));
    files.addAll(later);
    return new DeltaSegment(newest, files);
  }
}
