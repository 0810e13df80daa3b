package dev.millrace.sandbox.seccomp;

import dev.millrace.base.Check;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.util.ArrayList;
import java.util.List;
import java.util.OptionalInt;
import java.util.stream.Stream;

/// Builds a seccomp filter: a small program in classic BPF that the kernel runs on every system
/// call of a sandboxed process, to decide whether the call is allowed. The filter from
/// `compileDenyList` allows everything except the following:
///
/// - A call for another architecture kills the process. Calls for x32 (a variant of x86-64 with
///   32-bit pointers) fail with ENOSYS.
/// - Each [DeniedCall] fails with EPERM.
/// - `clone` fails with EPERM if it would create a namespace. `clone3` fails with ENOSYS, because a
///   filter cannot see its flags; libraries then fall back to `clone`.
/// - `socket` fails with EAFNOSUPPORT for any family but local, IPv4, IPv6 and netlink. Network
///   namespaces do not isolate the sockets of virtual machines (`AF_VSOCK`), and the other families
///   would expose rarely used kernel code.
/// - An `ioctl` that injects characters into a terminal fails with EPERM.
///
/// Each instruction has eight bytes in the machine's (little-endian) order: an opcode, the number
/// of instructions to skip if a test is true (`jt`) or false (`jf`), and an operand (`k`).
///
/// ```
/// offset  0      2    3    4
///         code   jt   jf   k
/// ```
///
/// The program reads the kernel's `struct seccomp_data`, which has the call's number at offset 0,
/// the architecture at offset 4, and the 64-bit arguments from offset 16 on. See linux/filter.h,
/// linux/seccomp.h and Documentation/userspace-api/seccomp_filter.rst.
public final class SeccompFilter {
  static final int INSTRUCTION_BYTES = 8;

  // Opcodes. A load copies 32 bits of `seccomp_data` into the accumulator, and a jump compares the
  // accumulator with the operand.
  static final int LOAD_WORD = 0x20;
  static final int JUMP_EQUAL = 0x15;
  static final int JUMP_GREATER_EQUAL = 0x35;
  static final int JUMP_ANY_BIT = 0x45;
  static final int RETURN = 0x06;

  // The filter's return values. `ERRNO | n` makes the call fail with the error number `n`.
  static final int ALLOW = 0x7FFF_0000;
  static final int KILL_PROCESS = 0x8000_0000;
  static final int ERRNO = 0x0005_0000;
  static final int EPERM = 1;
  static final int ENOSYS = 38;
  static final int EAFNOSUPPORT = 97;

  /// All `CLONE_NEW…` flags that `clone` takes.
  static final int NAMESPACES = 0x7E02_0000;

  /// On x86-64, every call number from this one up is rejected. That covers the calls that exist
  /// only for x32, which start at 512, and all numbers with bit 30 set, which marks an x32 call. If
  /// a later kernel adds ordinary calls in this range, they also fail with `ENOSYS` in the sandbox.
  private static final int X32 = 512;

  // Byte offsets in `seccomp_data`.
  private static final int NUMBER = 0;
  private static final int ARCHITECTURE = 4;
  static final int ARGUMENT_0 = 16;
  static final int ARGUMENT_1 = 24;
  static final int ARGUMENT_2 = 32;

  // The `ioctl` requests that can inject characters into a terminal.
  private static final int TIOCSTI = 0x5412;
  private static final int TIOCLINUX = 0x541C;

  /// `AF_UNIX`, `AF_INET`, `AF_INET6` and `AF_NETLINK`.
  private static final int[] ALLOWED_SOCKET_FAMILIES = {1, 2, 10, 16};

  /// The most instructions that a jump can skip, because `jt` and `jf` are one byte each.
  private static final int LONGEST_JUMP = 255;

  private record Instruction(int code, int ifTrue, int ifFalse, int operand) {}

  private final List<Instruction> program = new ArrayList<>();

  /// Begins a program with the checks that every filter has: the architecture, `clone` and
  /// `clone3`.
  SeccompFilter(Architecture architecture) {
    writeCommon(architecture);
  }

  /// Returns the compiled filter for programs of `architecture`.
  public static byte[] compileDenyList(Architecture architecture) {
    SeccompFilter filter = new SeccompFilter(architecture);
    filter.writeDenyList(architecture);
    return filter.toBytes();
  }

  byte[] toBytes() {
    ByteBuffer bytes =
        ByteBuffer.allocate(program.size() * INSTRUCTION_BYTES).order(ByteOrder.LITTLE_ENDIAN);
    for (Instruction instruction : program) {
      bytes
          .putShort((short) instruction.code())
          .put((byte) instruction.ifTrue())
          .put((byte) instruction.ifFalse())
          .putInt(instruction.operand());
    }
    return bytes.array();
  }

  /// Adds the checks that every filter starts with. A call that they don't decide reaches the next
  /// check with its call number in the accumulator.
  private void writeCommon(Architecture architecture) {
    add(LOAD_WORD, ARCHITECTURE);
    jump(JUMP_EQUAL, architecture.auditNumber(), /* ifTrue= */ 1, /* ifFalse= */ 0);
    add(RETURN, KILL_PROCESS);
    add(LOAD_WORD, NUMBER);
    if (architecture.hasX32()) {
      jump(JUMP_GREATER_EQUAL, X32, /* ifTrue= */ 0, /* ifFalse= */ 1);
      add(RETURN, ERRNO | ENOSYS);
    }
    jump(JUMP_EQUAL, architecture.clone3Call(), /* ifTrue= */ 0, /* ifFalse= */ 1);
    add(RETURN, ERRNO | ENOSYS);
    // The last four instructions test the flags of `clone`. Any other call skips them.
    jump(JUMP_EQUAL, architecture.cloneCall(), /* ifTrue= */ 0, /* ifFalse= */ 4);
    add(LOAD_WORD, ARGUMENT_0);
    jump(JUMP_ANY_BIT, NAMESPACES, /* ifTrue= */ 0, /* ifFalse= */ 1);
    add(RETURN, ERRNO | EPERM);
    add(RETURN, ALLOW);
  }

  private void writeDenyList(Architecture architecture) {
    addArgumentCheck(
        architecture.socketCall(),
        ARGUMENT_0,
        ALLOWED_SOCKET_FAMILIES,
        /* resultIfMatch= */ ALLOW,
        /* resultOtherwise= */ ERRNO | EAFNOSUPPORT);
    addArgumentCheck(
        architecture.ioctlCall(),
        ARGUMENT_1,
        new int[] {TIOCSTI, TIOCLINUX},
        /* resultIfMatch= */ ERRNO | EPERM,
        /* resultOtherwise= */ ALLOW);
    int[] denied =
        Stream.of(DeniedCall.values())
            .map(call -> call.number(architecture))
            .flatMapToInt(OptionalInt::stream)
            .toArray();
    Check.that(denied.length < LONGEST_JUMP, "%d calls are denied", denied.length);
    // A match skips the remaining comparisons and the ALLOW, and lands on the EPERM.
    for (int i = 0; i < denied.length; i++) {
      jump(JUMP_EQUAL, denied[i], /* ifTrue= */ denied.length - i, /* ifFalse= */ 0);
    }
    add(RETURN, ALLOW);
    add(RETURN, ERRNO | EPERM);
  }

  /// Adds a check for the call `number`: one result when the argument is among `values`, another
  /// when it isn't. Any other call continues with the next check.
  ///
  /// @param argument the argument's offset in `seccomp_data`, such as `ARGUMENT_0`
  void addArgumentCheck(
      int number, int argument, int[] values, int resultIfMatch, int resultOtherwise) {
    // Another call skips the load, all the comparisons and both returns. A matching value skips the
    // remaining comparisons and the first return.
    jump(JUMP_EQUAL, number, /* ifTrue= */ 0, /* ifFalse= */ values.length + 3);
    add(LOAD_WORD, argument);
    for (int i = 0; i < values.length; i++) {
      jump(JUMP_EQUAL, values[i], /* ifTrue= */ values.length - i, /* ifFalse= */ 0);
    }
    add(RETURN, resultOtherwise);
    add(RETURN, resultIfMatch);
  }

  /// Adds an instruction that doesn't jump: a load or a return.
  void add(int code, int operand) {
    jump(code, operand, /* ifTrue= */ 0, /* ifFalse= */ 0);
  }

  /// Adds a test. `ifTrue` and `ifFalse` are the numbers of instructions to skip for each outcome.
  void jump(int code, int operand, int ifTrue, int ifFalse) {
    program.add(new Instruction(code, ifTrue, ifFalse, operand));
  }
}
