package dev.millrace.sandbox.seccomp;

import java.util.Optional;
import java.util.stream.Stream;

/// A CPU architecture that the sandbox supports, with the numbers of the system calls that
/// [SeccompFilter] treats specially. [DeniedCall] has the numbers of the calls that are denied
/// outright.
public enum Architecture {
  X86_64("amd64", 62, 0xC000_003E),
  AARCH64("aarch64", 183, 0xC000_00B7);

  private final String javaName;
  private final int elfMachine;
  private final int auditNumber;

  Architecture(String javaName, int elfMachine, int auditNumber) {
    this.javaName = javaName;
    this.elfMachine = elfMachine;
    this.auditNumber = auditNumber;
  }

  /// Returns the architecture with this Java name, such as `amd64`.
  public static Optional<Architecture> fromJavaName(String name) {
    return Stream.of(values()).filter(it -> it.javaName.equals(name)).findFirst();
  }

  /// The value of `e_machine` in the ELF header of this architecture's programs.
  public int elfMachine() {
    return elfMachine;
  }

  /// The number that a seccomp filter sees as the architecture of a call.
  int auditNumber() {
    return auditNumber;
  }

  /// Whether high numbers select a second table of system calls, for 32-bit pointers.
  boolean hasX32() {
    return this == X86_64;
  }

  int cloneCall() {
    return this == X86_64 ? 56 : 220;
  }

  int clone3Call() {
    return 435;
  }

  int socketCall() {
    return this == X86_64 ? 41 : 198;
  }

  int ioctlCall() {
    return this == X86_64 ? 16 : 29;
  }
}
