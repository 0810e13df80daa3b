package dev.millrace.sandbox.launcher;

import java.io.IOException;
import java.nio.file.DirectoryIteratorException;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;

/// Lists the processes below another one. Unlike [ProcessHandle], it doesn't read every process of
/// the machine, unless the kernel lacks the `children` files of proc(5).
public final class ProcessTree {
  private static final boolean LISTS_CHILDREN = Files.exists(Path.of("/proc/thread-self/children"));

  private ProcessTree() {}

  /// The ids of all descendants, each after its parent.
  public static List<Long> descendants(long process) {
    List<Long> all = new ArrayList<>(children(process));
    for (int i = 0; i < all.size(); i++) {
      all.addAll(children(all.get(i)));
    }
    return all;
  }

  public static List<Long> children(long process) {
    if (!LISTS_CHILDREN) {
      return ProcessHandle.of(process).stream()
          .flatMap(ProcessHandle::children)
          .map(ProcessHandle::pid)
          .toList();
    }
    List<Long> children = new ArrayList<>();
    try (DirectoryStream<Path> threads =
        Files.newDirectoryStream(Path.of("/proc/" + process + "/task"))) {
      for (Path thread : threads) {
        addChildren(thread, children);
      }
    } catch (IOException | DirectoryIteratorException _) {
      // The process has exited.
    }
    return children;
  }

  private static void addChildren(Path thread, List<Long> children) {
    try {
      for (String id : Files.readString(thread.resolve("children")).split(" ", -1)) {
        if (!id.isBlank()) {
          children.add(Long.parseLong(id));
        }
      }
    } catch (IOException _) {
      // The thread has exited.
    }
  }
}
