package dev.millrace.mount;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.SequencedSet;
import java.util.TreeMap;

/// The paths of a [FileTree] that the kernel has looked up, with the numbers by which it refers to
/// them. Thread-safe.
///
/// The kernel returns numbers only when it is short of memory, so the least recently used ones are
/// dropped at a limit, unless their files are open. A request for a dropped number fails with
/// ESTALE, after which the kernel looks the path up again. It can't do that for a program's working
/// folder, so folders have a limit of their own, which a scan of many files doesn't reach.
final class KnownPaths {
  private static final class Name {
    final int number;
    String path;
    long references;
    int handles;

    Name(int number, String path) {
      this.number = number;
      this.path = path;
    }
  }

  private final int maxOfEachKind;

  @GuardedBy("this")
  private final Map<Integer, Name> byNumber = new HashMap<>();

  @GuardedBy("this")
  private final NavigableMap<String, Name> byPath = new TreeMap<>();

  /// The files that aren't open, least recently used first.
  @GuardedBy("this")
  private final SequencedSet<Name> files = new LinkedHashSet<>();

  /// The folders in the same order, except for the top ones, on which sandboxes are mounted.
  @GuardedBy("this")
  private final SequencedSet<Name> folders = new LinkedHashSet<>();

  @GuardedBy("this")
  private int lastNumber = InodeTree.ROOT;

  KnownPaths(int maxOfEachKind) {
    this.maxOfEachKind = maxOfEachKind;
  }

  synchronized Optional<String> find(int number) {
    return number == InodeTree.ROOT
        ? Optional.of("")
        : Optional.ofNullable(byNumber.get(number)).map(name -> name.path);
  }

  /// Fails with ESTALE if the number has been dropped.
  String path(int number) {
    return find(number).orElseThrow(Errno.ESTALE::errnoException);
  }

  /// Counts one more reference of the kernel to a path, and returns the path's number.
  synchronized int addReference(String path, boolean isFolder) {
    Name name = byPath.get(path);
    if (name == null) {
      do {
        lastNumber++;
      } while (lastNumber == 0 || find(lastNumber).isPresent());
      name = new Name(lastNumber, path);
      byPath.put(path, name);
      byNumber.put(name.number, name);
    }
    name.references++;
    (isFolder ? files : folders).remove(name);
    if (isFolder ? path.contains("/") : name.handles == 0) {
      markUsed(name, isFolder ? folders : files);
    }
    // A program that walks a tree comes back to the folders above.
    for (String at = TreePaths.parent(path); at.contains("/"); at = TreePaths.parent(at)) {
      Name above = byPath.get(at);
      if (above != null && folders.contains(above)) {
        folders.addLast(above);
      }
    }
    return name.number;
  }

  @GuardedBy("this")
  private void markUsed(Name name, SequencedSet<Name> ofItsKind) {
    ofItsKind.addLast(name);
    if (ofItsKind.size() > maxOfEachKind) {
      dropUnlessOpen(ofItsKind.removeFirst());
    }
  }

  synchronized void forget(int number, long references) {
    Name name = byNumber.get(number);
    if (name != null) {
      name.references -= references;
      if (name.references <= 0) {
        dropUnlessOpen(name);
      }
    }
  }

  /// Keeps a file's number until [#removeHandle]. Fails with ESTALE if it has been dropped.
  synchronized void addHandle(int number) {
    Name name = name(number);
    name.handles++;
    files.remove(name);
  }

  synchronized void removeHandle(int number) {
    Name name = name(number);
    name.handles--;
    if (name.references <= 0 || TreePaths.isHidden(name.path)) {
      dropUnlessOpen(name);
    } else if (name.handles == 0) {
      markUsed(name, files);
    }
  }

  @GuardedBy("this")
  private Name name(int number) {
    return Optional.ofNullable(byNumber.get(number)).orElseThrow(Errno.ESTALE::errnoException);
  }

  /// Returns the number of the file at a path, if that file is open.
  synchronized Optional<Integer> openFile(String path) {
    return Optional.ofNullable(byPath.get(path)).filter(it -> it.handles > 0).map(it -> it.number);
  }

  /// Drops a path and all paths below it, except for open files.
  synchronized void remove(String path) {
    within(path).forEach(this::dropUnlessOpen);
  }

  /// Renames a path and all paths below it, which keep their numbers.
  synchronized void move(String from, String to) {
    remove(to);
    for (Name name : within(from)) {
      byPath.remove(name.path);
      name.path = to + name.path.substring(from.length());
      byPath.put(name.path, name);
    }
  }

  @GuardedBy("this")
  private List<Name> within(String path) {
    // The paths below `path` sort before `path + "0"`, because '0' is the character after '/'.
    List<Name> names = new ArrayList<>(byPath.subMap(path + "/", path + "0").values());
    Optional.ofNullable(byPath.get(path)).ifPresent(names::add);
    return names;
  }

  @GuardedBy("this")
  private void dropUnlessOpen(Name name) {
    if (name.handles == 0) {
      byNumber.remove(name.number);
      byPath.remove(name.path, name);
      files.remove(name);
      folders.remove(name);
    }
  }
}
