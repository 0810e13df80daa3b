package dev.millrace.sandbox.supervision;

import dev.millrace.sandbox.cgroup.CgroupFiles;
import dev.millrace.sandbox.os.Libc;
import dev.millrace.sandbox.os.ProcessStat;
import java.math.BigInteger;
import java.time.Duration;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.function.Supplier;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/// Sends SIGTERM to the processes of a program, and detects when they have exited.
///
/// A sandbox is torn down as soon as its outermost process exits. If that is a shell without a
/// handler, SIGTERM would end it at once, and kill a child that is still saving its state. So the
/// processes that keep the sandbox alive are suspended instead, and are killed with it afterwards.
final class Termination {
  /// How long a program may take to exit after SIGTERM.
  static final Duration GRACE = Duration.ofSeconds(5);

  private static final Pattern CAUGHT_SIGNALS = Pattern.compile("(?md)^SigCgt:\\s+(\\p{XDigit}+)$");

  private final Supplier<List<ProcessStat>> members;
  private final Set<Long> keptSuspended = new HashSet<>();

  /// Sends the signals.
  ///
  /// @param members lists the processes of the program
  /// @param outermost the process whose exit ends the program
  Termination(Supplier<List<ProcessStat>> members, long outermost) {
    this.members = members;
    // While all are stopped, none can start a child that would miss the signal.
    stopAll(members);
    // The processes that keep the sandbox alive stay suspended: process 1 of its namespace, and the
    // outermost process if it has no SIGTERM handler. All others get SIGTERM and are then resumed.
    for (ProcessStat member : members.get().reversed()) {
      if (member.isFirstInNamespace() || (member.id() == outermost && !handlesTerm(member))) {
        keptSuspended.add(member.id());
      } else {
        Libc.signal(member.id(), Libc.SIGTERM);
      }
    }
    members.get().reversed().stream()
        .filter(member -> !keptSuspended.contains(member.id()))
        .forEach(member -> Libc.signal(member.id(), Libc.SIGCONT));
  }

  /// Sends SIGSTOP until no new process appears, because a process can fork before it stops.
  static void stopAll(Supplier<List<ProcessStat>> members) {
    Set<Long> signalled = new HashSet<>();
    CgroupFiles.awaitCondition(() -> {
      boolean allStopped = true;
      for (ProcessStat member : members.get()) {
        boolean isNew = signalled.add(member.id());
        if (isNew) {
          Libc.signal(member.id(), Libc.SIGSTOP);
        }
        allStopped &= !isNew && member.state() != 'R';
      }
      return allStopped;
    });
  }

  private static boolean handlesTerm(ProcessStat process) {
    Matcher mask = CAUGHT_SIGNALS.matcher(process.read("status"));
    return mask.find() && new BigInteger(mask.group(1), 16).testBit(Libc.SIGTERM - 1);
  }

  /// Whether only the suspended processes are left. A listing can miss a process that is being
  /// reparented, so the processes are listed twice.
  boolean isComplete() {
    return Stream.generate(members)
        .limit(2)
        .flatMap(List::stream)
        .allMatch(member -> member.isDead() || keptSuspended.contains(member.id()));
  }
}
