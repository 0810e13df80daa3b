package dev.millrace.sandbox.launcher;

import static java.lang.foreign.ValueLayout.JAVA_BYTE;
import static java.lang.foreign.ValueLayout.JAVA_INT;
import static java.lang.foreign.ValueLayout.JAVA_LONG;

import java.io.IOException;
import java.lang.foreign.Arena;
import java.lang.foreign.MemorySegment;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.FutureTask;
import java.util.concurrent.locks.LockSupport;
import org.jspecify.annotations.Nullable;

/// Starts one sandboxed process for the launcher, a helper JVM that must itself stay unrestricted.
///
/// On Linux, user ids, Landlock rules (file access) and seccomp filters (system calls) belong to a
/// thread, and the processes that it starts inherit them. This class therefore creates a
/// short-lived thread, which restricts itself and then starts the process.
///
/// While that thread lives, the child could use it to escape. The two are in the same Landlock
/// *domain* (set of restrictions), so the child may access the thread, and the thread shares its
/// memory with the launcher's unrestricted threads. For that reason, [#start] returns only when the
/// kernel has removed the thread, and the child must be a trusted program that waits until then.
///
/// `ProcessBuilder` can't be used, because it would create its long-lived reaper thread inside the
/// domain.
final class Spawn {
  private static final boolean X86 = "amd64".equals(System.getProperty("os.arch"));

  // System call numbers, for x86-64 or else for ARM64. The calls are made directly, because the C
  // library's wrappers would change the user and groups of every thread.
  private static final int SETGROUPS = X86 ? 116 : 159;
  private static final int SETRESGID = X86 ? 119 : 149;
  private static final int SETRESUID = X86 ? 117 : 147;
  private static final int CAPSET = X86 ? 126 : 91;
  private static final int GETTID = X86 ? 186 : 178;

  private static final int CAPABILITY_VERSION_3 = 0x2008_0522;

  /// The size of the data for `capset`: three capability sets, each of two 32-bit words.
  private static final int CAPABILITY_WORDS = 6;

  private static final int PR_SET_SECCOMP = 22;
  private static final int PR_SET_NO_NEW_PRIVS = 38;
  private static final int SECCOMP_MODE_FILTER = 2;
  private static final int O_RDONLY = 0;
  private static final int O_WRONLY = 1;
  private static final int F_SETFD = 2;
  private static final int FD_CLOEXEC = 1;

  /// The number of standard streams: input, output and error.
  private static final int STREAMS = 3;

  private static final long EXIT_POLL_NANOS = 20_000;
  private static final int POSIX_SPAWN_SETSIGMASK = 0x08;
  private static final int POSIX_SPAWN_SETSID = 0x80;

  /// Enough 64-bit words for each of the opaque structures of posix_spawn(3).
  private static final int STRUCTURE_WORDS = 128;

  private final Launch launch;
  private final @Nullable Landlock landlock;
  private final List<Integer> streams = new ArrayList<>();
  private volatile int threadId;

  Spawn(Launch launch, @Nullable Landlock landlock) {
    this.launch = launch;
    this.landlock = landlock;
  }

  /// Returns the id of the new process.
  int start() throws IOException, InterruptedException {
    try {
      // The first pipe is the program's standard input. The other two are its outputs.
      for (String pipe : launch.streams()) {
        streams.add(
            Native.check(
                "opening " + pipe, Native.open(pipe, streams.isEmpty() ? O_RDONLY : O_WRONLY)));
      }
      markDescriptorsCloseOnExec();
      FutureTask<Integer> spawned = new FutureTask<>(this::restrictAndSpawn);
      Thread.ofPlatform().name("spawn").start(spawned).join();
      // `join` can return before the kernel has removed the thread.
      while (Files.exists(Path.of("/proc/self/task", Integer.toString(threadId)))) {
        // NOLINT: this has to poll until the thread has exited
        LockSupport.parkNanos(EXIT_POLL_NANOS);
      }
      return spawned.get();
    } catch (ExecutionException e) {
      throw new IOException(e.getMessage(), e);
    } finally {
      for (int stream : streams) {
        Native.call("close", stream);
      }
    }
  }

  /// Keeps the child from inheriting the launcher's open files.
  private static void markDescriptorsCloseOnExec() throws IOException {
    try (DirectoryStream<Path> open = Files.newDirectoryStream(Path.of("/proc/self/fd"))) {
      for (Path entry : open) {
        int descriptor = Integer.parseInt(String.valueOf(entry.getFileName()));
        if (descriptor >= STREAMS) {
          Native.call("fcntl", descriptor, F_SETFD, FD_CLOEXEC);
        }
      }
    }
  }

  /// Runs on the short-lived thread, and returns the id of the new process. A launch without
  /// Landlock gets no seccomp filter either.
  private int restrictAndSpawn() throws IOException {
    threadId = Native.check("gettid", Native.call("syscall", GETTID));
    try (Arena arena = Arena.ofConfined()) {
      MemorySegment filter =
          arena.allocateFrom(JAVA_BYTE, Files.readAllBytes(Path.of(launch.filter())));
      dropPrivileges(arena);
      if (landlock != null) {
        landlock.restrictThread();
        // `struct sock_fprog`: the number of eight-byte instructions, and their address.
        MemorySegment program =
            arena.allocateFrom(JAVA_LONG, filter.byteSize() / Long.BYTES, filter.address());
        Native.check(
            "seccomp",
            Native.call("prctl", PR_SET_SECCOMP, SECCOMP_MODE_FILTER, program.address()));
      }
      return spawn(arena);
    }
  }

  /// Switches this thread to the requested user, clears its capabilities, and forbids gaining new
  /// privileges. `Native.call` passes 0 for omitted arguments, so `SETGROUPS` sets an empty list.
  private void dropPrivileges(Arena arena) throws IOException {
    int user = launch.user();
    if (user != Launch.SAME_USER) {
      Native.check("setgroups", Native.call("syscall", SETGROUPS));
      Native.check("setresgid", Native.call("syscall", SETRESGID, user, user, user));
      Native.check("setresuid", Native.call("syscall", SETRESUID, user, user, user));
    }
    MemorySegment header = arena.allocateFrom(JAVA_INT, CAPABILITY_VERSION_3, 0);
    MemorySegment none = arena.allocate(JAVA_INT, CAPABILITY_WORDS);
    Native.check("capset", Native.call("syscall", CAPSET, header.address(), none.address()));
    Native.check("no_new_privs", Native.call("prctl", PR_SET_NO_NEW_PRIVS, 1));
  }

  private int spawn(Arena arena) throws IOException {
    // The extra element stays 0, as the null pointer that ends the array.
    long[] argv = new long[launch.command().size() + 1];
    for (int i = 0; i < launch.command().size(); i++) {
      argv[i] = arena.allocateFrom(launch.command().get(i)).address();
    }
    long attributes = arena.allocate(JAVA_LONG, STRUCTURE_WORDS).address();
    posix("posix_spawnattr_init", attributes);
    // Start the process in a new session, with no signals blocked.
    posix("posix_spawnattr_setflags", attributes, POSIX_SPAWN_SETSID | POSIX_SPAWN_SETSIGMASK);
    long actions = arena.allocate(JAVA_LONG, STRUCTURE_WORDS).address();
    posix("posix_spawn_file_actions_init", actions);
    try {
      for (int i = 0; i < STREAMS; i++) {
        posix("posix_spawn_file_actions_adddup2", actions, streams.get(i), i);
      }
      MemorySegment id = arena.allocate(JAVA_INT);
      // An empty environment: an array that holds only the final null pointer.
      long noVariables = arena.allocate(JAVA_LONG).address();
      posix(
          "posix_spawn",
          id.address(),
          argv[0],
          actions,
          attributes,
          arena.allocateFrom(JAVA_LONG, argv).address(),
          noVariables);
      return id.get(JAVA_INT, 0);
    } finally {
      Native.call("posix_spawn_file_actions_destroy", actions);
    }
  }

  /// Calls a function that returns 0 or a positive error number, as the `posix_spawn` family does.
  /// The result is made negative, because that is how [Native#check] recognizes an error.
  private static void posix(String function, long... arguments) throws IOException {
    Native.check(function, -Math.abs(Native.call(function, arguments)));
  }
}
