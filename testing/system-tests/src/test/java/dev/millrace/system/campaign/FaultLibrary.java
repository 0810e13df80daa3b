package dev.millrace.system.campaign;

import dev.millrace.system.cluster.Machine;
import dev.millrace.system.process.LoopDisk;
import java.io.IOException;
import java.nio.ByteOrder;
import java.nio.LongBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;

/// A library that is preloaded into the node of one machine, to move its wall clock and to delay
/// its syncs. It shares four numbers with the test through a mapped file.
final class FaultLibrary {
  private static final String SOURCE =
      """
      #define _GNU_SOURCE
      #include <dlfcn.h>
      #include <fcntl.h>
      #include <stdint.h>
      #include <sys/mman.h>
      #include <sys/syscall.h>
      #include <time.h>
      #include <unistd.h>

      static volatile struct { int64_t seconds, shifted, millis, delayed; } none, *shared = &none;

      __attribute__((constructor)) static void map(void) {
        int file = open(SHARED, O_RDWR);
        if (file < 0) return;
        void *memory = mmap(0, sizeof none, PROT_READ | PROT_WRITE, MAP_SHARED, file, 0);
        if (memory != MAP_FAILED) shared = memory;
        close(file);
      }

      int clock_gettime(clockid_t clock, struct timespec *time) {
        static int (*next)(clockid_t, struct timespec *);
        if (!next) next = dlsym(RTLD_NEXT, "clock_gettime");
        int result = next(clock, time);
        if (result == 0 && clock == CLOCK_REALTIME && shared->seconds) {
          time->tv_sec += shared->seconds;
          shared->shifted = 1;
        }
        return result;
      }

      static int slowly(long call, int file) {
        if (shared->millis) {
          shared->delayed = 1;
          usleep(shared->millis * 1000);
        }
        return syscall(call, file);
      }

      int fsync(int file) { return slowly(SYS_fsync, file); }
      int fdatasync(int file) { return slowly(SYS_fdatasync, file); }
      """;

  /// A number in the file. The next one tells whether a call has met it.
  enum Setting {
    CLOCK_OFFSET_SECONDS(0),
    SYNC_DELAY_MILLIS(2);

    private final int index;

    Setting(int index) {
      this.index = index;
    }
  }

  private final LongBuffer shared;

  /// Builds it, for the processes that the machine starts later.
  FaultLibrary(Machine machine, Path work) throws IOException {
    Path folder = Files.createDirectory(work.resolve("library-" + machine.number()));
    Path file = Files.write(folder.resolve("shared"), new byte[4 * Long.BYTES]);
    try (var channel = FileChannel.open(file, StandardOpenOption.READ, StandardOpenOption.WRITE)) {
      shared =
          channel
              .map(FileChannel.MapMode.READ_WRITE, 0, channel.size())
              .order(ByteOrder.nativeOrder())
              .asLongBuffer();
    }
    Path source = Files.writeString(folder.resolve("faults.c"), SOURCE);
    Path library = folder.resolve("faults.so");
    LoopDisk.run(
        "gcc",
        "-shared",
        "-fPIC",
        "-DSHARED=\"" + file + "\"",
        "-o",
        library.toString(),
        source.toString());
    machine.preload(library);
  }

  void set(Setting setting, long value) {
    shared.put(setting.index + 1, 0).put(setting.index, value);
  }

  /// Ends a fault, and returns whether a call has met it.
  boolean reset(Setting setting) {
    return shared.put(setting.index, 0).get(setting.index + 1) != 0;
  }
}
