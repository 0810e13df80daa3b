package dev.millrace.mount;

import java.util.Arrays;
import java.util.Locale;

/// The types of FUSE request, from `enum fuse_opcode` in `linux/fuse.h`.
enum FuseOpcode {
  /// Any request that isn't listed here.
  OTHER(0),
  LOOKUP(1),
  FORGET(2),
  GETATTR(3),
  SETATTR(4),
  READLINK(5),
  SYMLINK(6),
  MKNOD(8),
  MKDIR(9),
  UNLINK(10),
  RMDIR(11),
  RENAME(12),
  LINK(13),
  OPEN(14),
  READ(15),
  WRITE(16),
  STATFS(17),
  RELEASE(18),
  FSYNC(20),
  FLUSH(25),
  INIT(26),
  OPENDIR(27),
  READDIR(28),
  RELEASEDIR(29),
  ACCESS(34),
  CREATE(35),
  INTERRUPT(36),
  BATCH_FORGET(42),
  FALLOCATE(43),
  RENAME2(45),
  COPY_FILE_RANGE(47);

  private static final FuseOpcode[] BY_NUMBER = new FuseOpcode[COPY_FILE_RANGE.number + 1];

  static {
    Arrays.fill(BY_NUMBER, OTHER);
    for (FuseOpcode opcode : values()) {
      BY_NUMBER[opcode.number] = opcode;
    }
  }

  private final int number;
  private final String label = name().toLowerCase(Locale.ROOT);

  FuseOpcode(int number) {
    this.number = number;
  }

  static FuseOpcode of(int number) {
    return number < BY_NUMBER.length ? BY_NUMBER[number] : OTHER;
  }

  /// The name in the report of a slow request.
  String label() {
    return this == RENAME2 ? RENAME.label : label;
  }

  boolean needsResponse() {
    return this != FORGET && this != BATCH_FORGET && this != INTERRUPT;
  }
}
