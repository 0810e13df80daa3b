package dev.millrace.system.runs;

import dev.millrace.base.ByteUnits;
import dev.millrace.model.TaskLimits;

/// The limits of a run, each with Python code that goes far beyond it and ignores the refusal, as
/// careless programs do. The code then waits, so that polling can't miss it.
enum Limit {
  SCRATCH("scratch", "fill(open(os.environ['TMPDIR'] + '/.a', 'wb'), 20)"),
  /// The scratch limit exceeds the memory, so `/tmp` is on disk. This is also one large file.
  SCRATCH_ON_DISK(
      "scratch",
      "with suppress(OSError): open(os.environ['TMPDIR'] + '/.a', 'wb').truncate(1 << 40)"),
  DELETED_FILE("scratch", "import tempfile; file = tempfile.TemporaryFile(); fill(file, 20)"),
  FILE_COUNT(
      "scratch",
      "os.mkdir(folder := os.environ['TMPDIR'] + '/.a')\nfor i in range(34000):\n  with suppress(OSError): open(f'{folder}/{i}', 'w').close()"),
  SHARED_MEMORY("memory", "fill(open('/dev/shm/a', 'wb'), 300)"),
  MEMORY_OF_A_CHILD(
      "memory",
      "subprocess.run(['python3', '-c', 'import time; a = b\"a\" * (300 << 20); time.sleep(9)'])"),
  /// The children live longer on an emulated processor, which starts them slowly.
  PROCESSES(
      "process",
      "import time\nbegan = time.monotonic()\nsubprocess.run(['sleep', '0'])\nseconds = max(2, round(40 * (time.monotonic() - began)))\nfor _ in range(60):\n  with suppress(OSError): subprocess.Popen(['sleep', str(seconds)])"),
  OUTPUT("output", "result.write(bytes(3 << 20))"),
  TIME(
      "time",
      "import signal\nsignal.signal(signal.SIGTERM, lambda *_: os._exit(0))\nsignal.pause()");

  /// Defines `fill(file, mib)`, which writes until it is refused.
  static final String FILL =
      """
      from contextlib import suppress
      def fill(file, mib):
          with suppress(OSError):
              for _ in range(mib): os.write(file.fileno(), bytes(1 << 20))
      """;

  /// Enough for the code that comes close to every limit.
  static final TaskLimits SMALL =
      new TaskLimits(96 * ByteUnits.MIB, 16, 1000, 8 * ByteUnits.MIB, ByteUnits.MIB, 120_000);

  private final String label;
  private final String code;

  Limit(String label, String code) {
    this.label = label;
    this.code = code;
  }

  /// The word by which messages refer to the limit.
  String label() {
    return label;
  }

  String code() {
    return FILL + code + "\nimport time; time.sleep(1.5)";
  }

  TaskLimits limits() {
    return new TaskLimits(
        SMALL.memoryBytes(),
        SMALL.processes(),
        SMALL.milliCores(),
        this == SCRATCH_ON_DISK ? 2 * SMALL.memoryBytes() : SMALL.scratchBytes(),
        SMALL.outputBytes(),
        this == TIME ? 1000 : SMALL.timeMillis());
  }
}
