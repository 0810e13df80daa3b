package dev.millrace.worker.scratch;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import dev.millrace.base.ByteUnits;
import dev.millrace.base.Clock;
import dev.millrace.model.BucketName;
import dev.millrace.model.ObjectKey;
import dev.millrace.model.ObjectRef;
import dev.millrace.mount.Entry;
import dev.millrace.mount.SharingKey;
import dev.millrace.program.StoredFile;
import dev.millrace.sandbox.DiskScratch;
import java.io.BufferedReader;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.io.UncheckedIOException;
import java.nio.file.Path;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicLong;

/// Mounts trees as steps do, each in a sandbox with a Python interpreter that a test drives line by
/// line. The working folder starts with the stored files `ref` and `twin`, which are one version.
final class MountedSteps implements AutoCloseable {
  static final int REF_BYTES = 1 << 20;
  static final Instant STORED_TIME = Instant.ofEpochSecond(86_400);

  /// Prints the value of each line, or the name of its error number.
  private static final String INTERPRETER =
      """
      import ctypes, errno, fcntl, hashlib, mmap, os, sqlite3, subprocess, sys, time
      from os import *
      def sh(script): return subprocess.run(script, shell=True, capture_output=True, text=True).stdout.strip()
      def whole(fd): return pread(fd, 1 << 30, 0)
      def cat(name):
          fd = open(name, O_RDONLY)
          try: return whole(fd)
          finally: close(fd)
      def put(name, data, flags=O_CREAT | O_TRUNC):
          fd = open(name, O_WRONLY | flags, 0o644)
          try: write(fd, data)
          finally: close(fd)
      def cached(name): return int(sh('fincore -bno RES ' + name))
      for line in sys.stdin:
          *statements, last = line.strip().split('; ')
          try:
              exec('\\n'.join(statements))
              print(eval(last), flush=True)
          except OSError as e:
              print(errno.errorcode[e.errno], flush=True)
      """;

  final AtomicLong headRoom = new AtomicLong();
  final AtomicLong fetchedBytes = new AtomicLong();
  final byte[] ref = new byte[REF_BYTES];
  final EncryptedScratch scratch;

  private final Path mountPoint;
  private final boolean cacheWrites;
  private final List<Step> steps = new ArrayList<>();

  MountedSteps(Path folder, Clock clock, boolean cacheWrites) {
    this.cacheWrites = cacheWrites;
    new SplittableRandom(1).nextBytes(ref);
    mountPoint = folder.resolve("mount");
    var disk = new ScratchDisk(folder.resolve("disk"), _ -> headRoom.get());
    scratch = new EncryptedScratch(disk, clock);
  }

  Step start(String account) throws IOException {
    return start(account, /* writable= */ true);
  }

  Step start(String account, boolean writable) throws IOException {
    return start(account, writable, ByteUnits.GIB, Upload.Source.NONE);
  }

  Step start(String account, boolean writable, long scratchBytes, Upload.Source uploads)
      throws IOException {
    var step = new Step(account, writable, scratch.newTree(scratchBytes, uploads));
    steps.add(step);
    return step;
  }

  @Override
  public void close() {
    steps.forEach(Step::end);
    scratch.clear(mountPoint);
  }

  /// A Python interpreter whose working folder is a folder of this machine.
  static class Python {
    private final Process process;
    private final BufferedReader results;

    Python(Path folder) throws IOException {
      List<String> command =
          new ArrayList<>(List.of("bwrap", "--unshare-pid", "--die-with-parent"));
      for (String shared : List.of("/usr", "/bin", "/lib", "/lib64")) {
        command.addAll(List.of("--ro-bind-try", shared, shared));
      }
      command.addAll(List.of("--proc", "/proc", "--dev", "/dev", "--bind", "" + folder, "/w"));
      command.addAll(List.of("--chdir", "/w", "/usr/bin/python3", "-c", INTERPRETER));
      process = new ProcessBuilder(command).redirectErrorStream(true).start();
      results = process.inputReader(UTF_8);
    }

    /// Runs statements that are separated by `; `, and returns the value of the last.
    String eval(String line) throws IOException {
      process.getOutputStream().write((line + "\n").getBytes(UTF_8));
      process.getOutputStream().flush();
      String result = results.readLine();
      assertThat(result).as(line).isNotNull().doesNotStartWith("Traceback");
      return result;
    }

    /// Kills all of the sandbox's processes, and waits for their end.
    void kill() {
      List<ProcessHandle> inside = process.descendants().toList();
      inside.forEach(ProcessHandle::destroyForcibly);
      process.onExit().join();
    }
  }

  final class Step {
    final ScratchTree tree;
    final Set<String> opened = ConcurrentHashMap.newKeySet();
    final DiskScratch.Folder folder;
    final Python python;
    volatile Runnable beforeFetch = () -> {};

    private Step(String account, boolean writable, ScratchTree tree) throws IOException {
      this.tree = tree;
      Map<String, TreeEntry> files =
          Map.of(
              "ref",
              new Stored(this, account, "ref", Map.of()),
              "twin",
              new Stored(this, account, "twin", Map.of()));
      tree.attach("/w", new Stored(this, account, "", new TreeMap<>(files)), writable);
      folder = scratch.expose(mountPoint, tree, cacheWrites).orElseThrow();
      python = new Python(folder.path().resolve("w"));
    }

    String eval(String line) throws IOException {
      return python.eval(line);
    }

    /// The file as the worker would publish it.
    TreeEntry file(String name) {
      return tree.root().find("/w/" + name).orElseThrow();
    }

    byte[] bytes(String name) {
      var bytes = new ByteArrayOutputStream();
      file(name).transferTo(0, file(name).sizeBytes(), bytes);
      return bytes.toByteArray();
    }

    void end() {
      python.kill();
      folder.remove().run();
    }
  }

  private final class Stored implements TreeEntry {
    private final Step step;
    private final String account;
    private final String name;
    private final Map<String, TreeEntry> children;

    Stored(Step step, String account, String name, Map<String, TreeEntry> children) {
      this.step = step;
      this.account = account;
      this.name = name;
      this.children = children;
    }

    @Override
    public Entry entry() {
      return name.isEmpty()
          ? new Entry(Entry.Kind.FOLDER, 0, STORED_TIME, 0755, 1)
          : new Entry(Entry.Kind.FILE, REF_BYTES, STORED_TIME, 0644, 1);
    }

    @Override
    public Map<String, TreeEntry> children() {
      return children;
    }

    @Override
    public Optional<StoredFile> storedEquivalent() {
      return Optional.of(this);
    }

    @Override
    public Optional<SharingKey> sharingKey(boolean readOnly) {
      var version = ObjectRef.current(new BucketName("lab"), new ObjectKey("ref"));
      return name.isEmpty()
          ? Optional.empty()
          : Optional.of(new SharingKey(account, version, entry(), readOnly));
    }

    @Override
    public void noteOpened() {
      step.opened.add(name);
    }

    @Override
    public void transferTo(long offset, long length, OutputStream sink) {
      step.beforeFetch.run();
      fetchedBytes.addAndGet(length);
      try {
        sink.write(ref, (int) offset, (int) length);
      } catch (IOException e) {
        throw new UncheckedIOException(e);
      }
    }
  }
}
