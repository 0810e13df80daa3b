package dev.millrace.mount;

import dev.millrace.base.ErrorCode;

/// The error numbers that a mount returns to programs, with their Linux values on x86-64 and
/// AArch64.
public enum Errno {
  EPERM(1),
  ENOENT(2),
  EIO(5),
  EBADF(9),
  EACCES(13),
  EBUSY(16),
  EXDEV(18),
  EISDIR(21),
  EINVAL(22),
  ETXTBSY(26),
  EFBIG(27),
  ENOSPC(28),
  EROFS(30),
  ENAMETOOLONG(36),
  ENOSYS(38),
  ENOTEMPTY(39),
  EOVERFLOW(75),
  EILSEQ(84),
  ENOTSUP(95),
  ESTALE(116),
  EDQUOT(122);

  private final int number;

  Errno(int number) {
    this.number = number;
  }

  int number() {
    return number;
  }

  /// Returns the exception that reports this error to the program.
  public ErrnoException errnoException() {
    return new ErrnoException(this);
  }

  /// Maps a store error code to an error number.
  static Errno of(ErrorCode code) {
    return switch (code) {
      case ACCESS_DENIED, UNAUTHENTICATED, OBJECT_LOCKED -> EACCES;
      case NO_SUCH_BUCKET, NO_SUCH_KEY -> ENOENT;
      case NO_SUCH_VERSION, INPUT_CHANGED -> ESTALE;
      case INVALID_ARGUMENT, INVALID_KEY -> EINVAL;
      case TOO_LARGE -> EFBIG;
      case DISK_FULL, VOLUME_FULL -> ENOSPC;
      case QUOTA_EXCEEDED -> EDQUOT;
      case READ_ONLY -> EROFS;
      case UNSUPPORTED -> ENOTSUP;
      default -> EIO;
    };
  }

  /// An ordinary file system error, such as "no such file". It is returned to the program, and not
  /// reported to the mount's user.
  public static final class ErrnoException extends RuntimeException {
    private static final long serialVersionUID = 1;

    private final Errno errno;

    private ErrnoException(Errno errno) {
      super(errno.name(), null, false, false);
      this.errno = errno;
    }

    public Errno errno() {
      return errno;
    }
  }
}
