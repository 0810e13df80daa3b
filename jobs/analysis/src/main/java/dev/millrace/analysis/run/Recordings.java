package dev.millrace.analysis.run;

import dev.millrace.analysis.io.BadRecording;
import dev.millrace.analysis.io.Recording;
import dev.millrace.analysis.io.Source;
import dev.millrace.analysis.report.Report;
import dev.millrace.analysis.signal.Signals;
import dev.millrace.analysis.table.Proposal;
import dev.millrace.analysis.table.TableFile;
import dev.millrace.analysis.template.Doubt;
import dev.millrace.analysis.template.Template;
import dev.millrace.client.Files;
import dev.millrace.model.BucketName;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.regex.Pattern;

/// Finds the recordings among files, and names them. Not thread-safe.
public final class Recordings {
  private static final Pattern ENDING =
      Pattern.compile("(?i)(?<=[^./])(?:\\.[a-z]{2,4})?(?:\\.gz|\\.zst)?$");

  private final Map<String, Candidate> candidates = new LinkedHashMap<>();

  /// A recording with all its files, the main one first.
  ///
  /// @param name of the folder for its result
  public record Found(String name, List<Source> files) {
    /// Completes a template for this recording. That reads the first rows of a table, and more only
    /// while they leave something open.
    ///
    /// @throws BadRecording when it can't be analysed
    public Proposal propose(Template given) {
      try {
        return Signals.isMain(files.getFirst().name())
            ? new Proposal(given, List.of())
            : Proposal.of(files.getFirst(), given);
      } catch (IOException e) {
        throw new UncheckedIOException(e);
      }
    }

    /// The questions that must be answered first. A file that can't be read has none: it fails.
    public List<Doubt> doubts(Template given) {
      try {
        return propose(given).doubts();
      } catch (BadRecording e) {
        return List.of();
      }
    }
  }

  private record Candidate(String place, String path, List<Source> files) {}

  /// Whether a file in a folder is taken for the main file of a recording.
  public static boolean isMain(String fileName) {
    return !fileName.startsWith(".")
        && !fileName.startsWith("~$")
        && (TableFile.isTable(fileName) || Signals.isMain(fileName));
  }

  /// The name of a recording: its path without the endings.
  public static String nameOf(String path) {
    return ENDING.matcher(path).replaceFirst("");
  }

  /// The main files among the paths of a folder's files. The results of analyses are left out.
  public static List<String> mainFiles(Collection<String> paths) {
    Set<String> all = new HashSet<>(paths);
    return paths.stream()
        .filter(path -> {
          String folder = path.substring(0, path.lastIndexOf('/') + 1);
          return isMain(path.substring(folder.length()))
              && !(all.contains(folder + Report.FILE) && all.contains(folder + "rejects.csv"));
        })
        .sorted()
        .toList();
  }

  /// Adds a file. The signal file of a WFDB record stands for its header.
  ///
  /// @param place its whole path, which no other file has
  /// @param path its path in the folder that was asked for, or its name
  public void add(String place, String path, Recording recording) {
    String name = recording.main().name();
    Optional<Source> header =
        name.endsWith(".dat") ? recording.sibling(nameOf(name) + ".hea") : Optional.empty();
    if (header.isPresent()) {
      add(
          nameOf(place) + ".hea",
          nameOf(path) + ".hea",
          new Recording(header.get(), recording.siblings()));
      return;
    }
    List<Source> files = new ArrayList<>(List.of(recording.main()));
    try {
      if (Signals.isMain(name)) {
        Signals.parts(recording).stream()
            .distinct()
            .flatMap(part -> recording.sibling(part).stream())
            .forEach(files::add);
      }
    } catch (BadRecording e) {
      // Its job finds the same, and reports it.
    }
    candidates.putIfAbsent(place, new Candidate(place, path, files));
  }

  /// Adds a stored file.
  public void add(StoredSource file, String path) {
    add(file.ref().bucket() + "/" + file.ref().key(), path, new Recording(file, file::sibling));
  }

  /// Adds the recordings of a stored folder and of the folders in it.
  ///
  /// @param prefix empty, or with a final `/`
  public void addFolder(Files files, BucketName bucket, String prefix) {
    Map<String, StoredSource> byPath = new HashMap<>();
    StoredSource.under(files, bucket, prefix)
        .forEach(file -> byPath.put(file.ref().key().value().substring(prefix.length()), file));
    mainFiles(byPath.keySet()).forEach(path -> add(Objects.requireNonNull(byPath.get(path)), path));
  }

  /// The recordings, by name. Those whose names would be equal keep their endings, and if that is
  /// not enough, the folders in which they differ.
  public List<Found> found() {
    Set<String> parts = new HashSet<>();
    for (Candidate one : candidates.values()) {
      String folder = one.place().substring(0, one.place().lastIndexOf('/') + 1);
      one.files().stream()
          .skip(1)
          .map(part -> folder + part.name())
          .filter(part -> !part.equals(one.place()))
          .forEach(parts::add);
    }
    List<Candidate> mains =
        candidates.values().stream().filter(one -> !parts.contains(one.place())).toList();
    Map<String, Integer> stems = new HashMap<>();
    Map<String, Integer> paths = new HashMap<>();
    for (Candidate one : mains) {
      stems.merge(nameOf(one.path()), 1, Integer::sum);
      paths.merge(one.path(), 1, Integer::sum);
    }
    List<Found> found = new ArrayList<>();
    for (Candidate one : mains) {
      String stem = nameOf(one.path());
      boolean free =
          stems.getOrDefault(stem, 0) == 1 && (stem.equals(one.path()) || !paths.containsKey(stem));
      String name =
          free
              ? stem
              : paths.getOrDefault(one.path(), 0) == 1
                  ? one.path()
                  : one.place().substring(sharedFolder(one, mains));
      found.add(new Found(name, one.files()));
    }
    found.sort(Comparator.comparing(Found::name));
    return found;
  }

  /// The length of the folder that holds all candidates with the path of this one.
  private static int sharedFolder(Candidate one, List<Candidate> all) {
    List<String> places =
        all.stream()
            .filter(other -> other.path().equals(one.path()))
            .map(Candidate::place)
            .toList();
    int end = one.place().lastIndexOf('/') + 1;
    for (String place : places) {
      while (!place.regionMatches(0, one.place(), 0, end)) {
        end = one.place().lastIndexOf('/', end - 2) + 1;
      }
    }
    return end;
  }
}
