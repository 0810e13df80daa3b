package dev.millrace.sandbox.launcher;

import static java.lang.foreign.ValueLayout.JAVA_LONG;

import java.io.IOException;
import java.lang.foreign.Arena;
import java.lang.foreign.MemorySegment;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.function.IntConsumer;
import java.util.function.IntUnaryOperator;

/// A Landlock ruleset that denies access to files, unless a rule explicitly allows it. Landlock is
/// the Linux feature with which an unprivileged process can restrict itself. Later versions of its
/// interface (*ABI*) can restrict more, so where possible the ruleset also denies TCP, and signals
/// and abstract sockets that leave the sandbox. See landlock(7) and `linux/landlock.h`.
final class Landlock implements AutoCloseable {
  // The numbers of the three Landlock system calls.
  private static final int CREATE_RULESET = 444;
  private static final int ADD_RULE = 445;
  private static final int RESTRICT_SELF = 446;

  /// The flag that makes `CREATE_RULESET` return the ABI version instead of a ruleset.
  private static final int GET_VERSION = 1;

  /// The type of a rule that applies to a file, or to a folder and everything in it.
  private static final int PATH_BENEATH = 1;

  /// The first ABI version with *scopes*, which block signals and abstract Unix sockets to
  /// processes outside the sandbox.
  private static final int SCOPES_ABI = 6;

  private static final int O_PATH = 010000000;

  // The `LANDLOCK_ACCESS_FS_*` rights. `MAKE_DEVICES` combines the creation of character and block
  // devices, and `REFER` allows linking or moving a file to another folder. `FOR_FILES` lists the
  // rights that apply to a file rather than a folder.
  private static final long EXECUTE = 1;
  private static final long WRITE_FILE = 1 << 1;
  private static final long READ_FILE = 1 << 2;
  private static final long READ_DIR = 1 << 3;
  private static final long MAKE_DEVICES = (1 << 6) | (1 << 11);
  private static final long ALL_OF_ABI_1 = (1 << 13) - 1;
  private static final long REFER = 1 << 13;
  private static final long TRUNCATE = 1 << 14;
  private static final long FOR_FILES = EXECUTE | WRITE_FILE | READ_FILE | TRUNCATE;

  // Both network rights, and both scopes.
  private static final long TCP_BIND_AND_CONNECT = 0b11;
  private static final long ABSTRACT_SOCKETS_AND_SIGNALS = 0b11;

  /// The file access rights that this ruleset controls. Each is denied unless a rule allows it.
  private final long handled;

  /// The file descriptor of the ruleset.
  private final int ruleset;

  /// The files that are kept open until the ruleset is closed. A rule refers to an inode, and in
  /// `/proc` and FUSE, a path keeps its inode only while it is open.
  private final List<Integer> descriptors = new ArrayList<>();

  Landlock(int abi) throws IOException {
    handled = handled(abi);
    ruleset = Native.check("landlock_create_ruleset", create(abi));
    descriptors.add(ruleset);
  }

  private static long handled(int abi) {
    return ALL_OF_ABI_1 | (abi >= 2 ? REFER : 0) | (abi >= 3 ? TRUNCATE : 0);
  }

  /// Creates a ruleset, and returns its descriptor or the negated `errno`.
  private static int create(int abi) {
    try (Arena arena = Arena.ofConfined()) {
      // `struct landlock_ruleset_attr`: the file rights, network rights and scopes to restrict.
      MemorySegment attributes =
          arena.allocateFrom(
              JAVA_LONG,
              handled(abi),
              abi >= 4 ? TCP_BIND_AND_CONNECT : 0,
              abi >= SCOPES_ABI ? ABSTRACT_SOCKETS_AND_SIGNALS : 0);
      return Native.call("syscall", CREATE_RULESET, attributes.address(), attributes.byteSize());
    }
  }

  /// The newest ABI version that works on this kernel, or 0 if Landlock is missing or disabled.
  static int abi() {
    return usableAbi(
        Native.call("syscall", CREATE_RULESET, 0, 0, GET_VERSION),
        Landlock::create,
        ruleset -> Native.call("close", ruleset));
  }

  /// Returns the ABI version to use, given the one that the kernel reports. Some kernels of RHEL 9
  /// report version 6, but reject its signal scope. Version 5 is then used, and the seccomp filter
  /// denies signals instead. Other failures, such as a lack of memory, don't lower the version.
  ///
  /// @param create returns the descriptor of a ruleset for an ABI version, or the negated `errno`
  static int usableAbi(int reported, IntUnaryOperator create, IntConsumer close) {
    if (reported < SCOPES_ABI) {
      return Math.max(0, reported);
    }
    int ruleset = create.applyAsInt(reported);
    if (ruleset >= 0) {
      close.accept(ruleset);
    }
    return ruleset == -Native.EINVAL || ruleset == -Native.E2BIG ? SCOPES_ABI - 1 : reported;
  }

  /// Adds rules for the paths that a program may use. In writable paths, it may do everything
  /// except create devices.
  void allow(Launch launch) throws IOException {
    for (String path : launch.readable()) {
      allow(path, EXECUTE | READ_FILE | READ_DIR);
    }
    for (String path : launch.writable()) {
      allow(path, ~MAKE_DEVICES);
    }
  }

  private void allow(String path, long access) throws IOException {
    int file = Native.open(path, O_PATH);
    if (file == -Native.ENOENT || file == -Native.EACCES) {
      return; // The program can't open it either.
    }
    descriptors.add(Native.check("opening " + path, file));
    // The kernel rejects a rule with a right that the ruleset doesn't handle, and a rule for a file
    // with a right that applies only to folders.
    long allowed = access & handled & (Files.isDirectory(Path.of(path)) ? handled : FOR_FILES);
    try (Arena arena = Arena.ofConfined()) {
      // `struct landlock_path_beneath_attr`: the allowed rights, and the file's descriptor.
      MemorySegment rule = arena.allocateFrom(JAVA_LONG, allowed, file);
      Native.check(
          "landlock_add_rule for " + path,
          Native.call("syscall", ADD_RULE, ruleset, PATH_BENEATH, rule.address()));
    }
  }

  /// Permanently restricts the calling thread, and every process that it starts.
  void restrictThread() throws IOException {
    Native.check("landlock_restrict_self", Native.call("syscall", RESTRICT_SELF, ruleset));
  }

  @Override
  public void close() {
    for (int descriptor : descriptors) {
      Native.call("close", descriptor);
    }
  }
}
