package dev.millrace.sandbox.launcher;

import static java.lang.foreign.ValueLayout.JAVA_INT;
import static java.nio.charset.StandardCharsets.ISO_8859_1;

import java.io.BufferedOutputStream;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.EOFException;
import java.io.FileDescriptor;
import java.io.FileOutputStream;
import java.io.IOException;
import java.lang.foreign.Arena;
import java.lang.foreign.MemorySegment;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.concurrent.locks.LockSupport;
import org.jspecify.annotations.Nullable;

/// The main class of the *launcher*, a small helper JVM that starts sandboxed programs for the node
/// on machines where Linux namespaces aren't available. It runs one program after another. If the
/// kernel allows, each is confined separately with Landlock, the Linux feature with which a process
/// restricts its own access to files. See decision 212.
///
/// The launcher adopts orphaned processes (`PR_SET_CHILD_SUBREAPER`), so its descendants are
/// exactly the processes of the current program. It kills them when the program exits, and when its
/// own standard input closes because the node has stopped or crashed.
///
/// The node and the launcher exchange these messages over the launcher's standard input and output:
///
/// ```
/// launcher → node   the Landlock ABI version, once
/// node → launcher   a Launch
/// launcher → node   the process id, or FAILED and a message
/// launcher → node   the exit status, when no process of the program is left
/// ```
public final class LauncherMain {
  /// Sent instead of a process id if the program couldn't be started.
  public static final int FAILED = -1;

  private static final int PR_SET_DUMPABLE = 4;
  private static final int PR_SET_CHILD_SUBREAPER = 36;
  private static final int SIGKILL = 9;
  private static final int ANY_CHILD = -1;
  private static final int WNOHANG = 1;

  /// The `waitpid` flag `__WALL`, which waits for all children, however they were created.
  private static final int WALL = 0x4000_0000;

  /// The pause between two rounds of `killAll`.
  private static final long SWEEP_NANOS = 200_000;

  private final DataOutputStream out =
      new DataOutputStream(new BufferedOutputStream(new FileOutputStream(FileDescriptor.out)));

  private LauncherMain() {}

  public static void main(String[] arguments) throws IOException, InterruptedException {
    // Leave the terminal's session, so that Ctrl-C reaches only the node.
    Native.call("setsid");
    // Mark this process as not dumpable, so that other processes of the same user can't read its
    // memory.
    if (!procHidesProcesses()) {
      Native.check("prctl", Native.call("prctl", PR_SET_DUMPABLE, 0));
    }
    Native.check("prctl", Native.call("prctl", PR_SET_CHILD_SUBREAPER, 1));
    Runtime.getRuntime()
        .addShutdownHook(Thread.ofPlatform().name("sweep").unstarted(LauncherMain::killAll));
    LauncherMain launcher = new LauncherMain();
    launcher.send(Landlock.abi());
    try (var in = new DataInputStream(System.in)) {
      while (true) {
        launcher.start(Launch.readFrom(in));
      }
    } catch (EOFException _) {
      // The node no longer needs this launcher.
    } finally {
      killAll(); // The shutdown hook needs a new thread, which may fail to start.
    }
  }

  /// Whether `/proc` is mounted with `hidepid`. That option would hide a non-dumpable launcher from
  /// the node, which then couldn't measure the launcher's descendants. The launcher therefore stays
  /// dumpable, and relies on Landlock alone to protect its memory, just as the node does.
  private static boolean procHidesProcesses() throws IOException {
    return Files.readAllLines(Path.of("/proc/self/mounts"), ISO_8859_1).stream()
        .anyMatch(mount -> mount.contains(" /proc proc ") && mount.contains("hidepid="));
  }

  /// Starts a program. A failure is reported to the node, and ends the launcher.
  private void start(Launch launch) throws IOException, InterruptedException {
    try {
      // The ABI version 0 requests a launch without Landlock.
      Landlock landlock = launch.landlockAbi() == 0 ? null : new Landlock(launch.landlockAbi());
      if (landlock != null) {
        landlock.allow(launch);
      }
      int program = new Spawn(launch, landlock).start();
      send(program);
      Thread.ofPlatform().daemon().name("reaper").start(() -> finish(program, landlock));
    } catch (IOException e) {
      send(FAILED);
      out.writeUTF(String.valueOf(e.getMessage()));
      out.flush();
      throw e;
    }
  }

  /// Waits for the program with the process id `program` to exit, kills the processes that it left
  /// behind, and sends its exit status to the node.
  private void finish(int program, @Nullable Landlock landlock) {
    int status = await(program);
    killAll();
    if (landlock != null) {
      landlock.close();
    }
    try {
      send(status);
    } catch (IOException _) {
      // The node is gone, and the main thread notices that too.
    }
  }

  /// Reaps orphans until the program exits. Returns its status as a shell would: the exit code, or
  /// 128 plus the number of the signal that killed it.
  private static int await(int program) {
    try (Arena arena = Arena.ofConfined()) {
      MemorySegment word = arena.allocate(JAVA_INT);
      int reaped;
      // `Native.call` returns the negated `errno` on failure. Keep waiting after reaping an orphan,
      // and after an interrupted call.
      do {
        reaped = Native.call("waitpid", ANY_CHILD, word.address(), WALL);
      } while (reaped != program && (reaped > 0 || reaped == -Native.EINTR));
      // In a wait status, the low seven bits are the fatal signal, or 0 after a normal exit. The
      // next byte is then the exit code. If `waitpid` failed, the program is reported as killed.
      int status = reaped == program ? word.get(JAVA_INT, 0) : SIGKILL;
      int signal = status & 0x7F;
      return signal == 0 ? (status >> 8) & 0xFF : 128 + signal;
    }
  }

  /// Kills all descendants, and returns when the kernel confirms that none is left.
  private static void killAll() {
    int reaped;
    // `waitpid` returns the id of a dead child, 0 if all children are still alive, or an error once
    // there are no children.
    while ((reaped = Native.call("waitpid", ANY_CHILD, 0, WALL | WNOHANG)) >= 0) {
      if (reaped == 0) {
        // Kill the direct children. A child keeps its process ID until it is reaped, so no signal
        // can hit an unrelated process. The launcher then adopts their children, and kills those in
        // the next round.
        for (long child : ProcessTree.children(ProcessHandle.current().pid())) {
          int group = Native.call("getpgid", child);
          // A negative id signals the whole process group, so that a program can't escape by
          // forking quickly. Signal only the child if `getpgid` failed, or if the group is 1,
          // because -1 means every process.
          Native.call("kill", group > 1 ? -group : child, SIGKILL);
        }
        // NOLINT: this has to poll until the killed processes are gone
        LockSupport.parkNanos(SWEEP_NANOS);
      }
    }
  }

  private synchronized void send(int value) throws IOException {
    out.writeInt(value);
    out.flush();
  }
}
