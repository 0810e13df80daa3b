package dev.millrace.mount;

import static org.assertj.core.api.Assertions.assertThat;

import dev.millrace.base.ErrorCode;
import org.junit.jupiter.api.Test;

final class ErrnoTest {
  @Test
  void aFullQuotaIsDistinctFromAFullDiskAndFromCorruption() {
    assertThat(Errno.of(ErrorCode.QUOTA_EXCEEDED).number()).isEqualTo(122);
    assertThat(Errno.of(ErrorCode.DISK_FULL)).isEqualTo(Errno.ENOSPC);
    assertThat(Errno.of(ErrorCode.CORRUPT_DATA)).isEqualTo(Errno.EIO);
  }
}
