package dev.millrace.sandbox.runtime;

import dev.millrace.sandbox.seccomp.Architecture;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HexFormat;
import java.util.Locale;
import java.util.Optional;

/// Recognizes executables that were built for another platform, from their first bytes. They must
/// be refused, because a shell that fails to execute such a file would interpret its bytes as a
/// script.
final class ForeignBinary {
  private static final int HEAD_BYTES = 20;
  private static final int CLASS_OFFSET = 4;
  private static final int BYTE_ORDER_OFFSET = 5;
  private static final int MACHINE_OFFSET = 18;
  private static final int CLASS_64 = 2;
  private static final int LITTLE_ENDIAN = 1;

  private ForeignBinary() {}

  /// Returns the name of the platform that a file was built for, if that isn't `here`. Returns
  /// empty for a native program, a script, and any other file.
  static Optional<String> platform(Path file, Architecture here) throws IOException {
    try (InputStream in = Files.newInputStream(file)) {
      return platform(in.readNBytes(HEAD_BYTES), here);
    }
  }

  static Optional<String> platform(byte[] head, Architecture here) {
    if (head.length < CLASS_OFFSET) {
      return Optional.empty();
    }
    String magic = HexFormat.of().formatHex(head, 0, CLASS_OFFSET);
    // The first four bytes identify the format. These are the bytes of ELF, which Linux uses.
    if (magic.equals("7f454c46")) {
      return head.length < HEAD_BYTES
          ? Optional.of("an unknown machine (its ELF header is truncated)")
          : elf(head, here);
    }
    return switch (magic) {
      case "cffaedfe", "cefaedfe", "feedface", "feedfacf", "cafebabe" ->
          Optional.of("macOS or the Java virtual machine");
      case "0061736d" -> Optional.of("WebAssembly: run it as a WebAssembly module");
      default -> magic.startsWith("4d5a") ? Optional.of("Windows") : Optional.empty();
    };
  }

  /// Names the architecture in an ELF header, or returns empty for a 64-bit little-endian program
  /// for `here`. The architecture is the two-byte field `e_machine`, in the file's own byte order.
  private static Optional<String> elf(byte[] head, Architecture here) {
    boolean little = head[BYTE_ORDER_OFFSET] == LITTLE_ENDIAN;
    int low = head[little ? MACHINE_OFFSET : MACHINE_OFFSET + 1] & 0xFF;
    int high = head[little ? MACHINE_OFFSET + 1 : MACHINE_OFFSET] & 0xFF;
    int machine = high << 8 | low;
    if (little && machine == here.elfMachine() && head[CLASS_OFFSET] == CLASS_64) {
      return Optional.empty();
    }
    return Optional.of(
        switch (machine) {
          case 3 -> "32-bit x86";
          case 8 -> "MIPS";
          case 20, 21 -> "PowerPC";
          case 22 -> "s390";
          case 40 -> "32-bit ARM";
          case 62 -> head[CLASS_OFFSET] == CLASS_64 ? "x86-64" : "x32";
          case 183 -> "AArch64";
          case 243 -> "RISC-V";
          default -> String.format(Locale.ROOT, "processor number %d", machine);
        });
  }
}
