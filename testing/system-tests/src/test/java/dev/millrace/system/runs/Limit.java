package dev.millrace.system.runs;

import dev.millrace.base.ByteUnits;
import dev.millrace.model.TaskLimits;

/// The limits of a run, each with Python code that goes far beyond it and ignores the refusal, as
/// careless programs do. The code then waits, so that polling can't miss it.
enum Limit {
  SCRATCH("scratch", "subprocess.run('head -c 20M /dev/zero > $TMPDIR/.a', shell=True)"),
  /// The scratch limit exceeds the memory, so `/tmp` is on disk. This is also one large file.
  SCRATCH_ON_DISK(
      "scratch",
      "subprocess.run(['python3', '-c', 'import os, tempfile; os.ftruncate(os.open(tempfile.gettempdir() + \"/.a\", 0o102), 1 << 40)'], stderr=subprocess.DEVNULL)"),
  DELETED_FILE(
      "scratch",
      "import tempfile\nfile = tempfile.TemporaryFile()\nsubprocess.run('head -c 20M /dev/zero', shell=True, stdout=file)"),
  SHARED_MEMORY("memory", "subprocess.run('head -c 300M /dev/zero > /dev/shm/a', shell=True)"),
  MEMORY_OF_A_CHILD(
      "memory",
      "subprocess.run(['python3', '-c', 'import time; a = b\"a\" * (300 << 20); time.sleep(9)'])"),
  PROCESSES(
      "processes",
      "import contextlib\nfor _ in range(60):\n  with contextlib.suppress(OSError): subprocess.Popen(['sleep', '2'])"),
  OUTPUT("output", "result.write(bytes(3 << 20))"),
  TIME(
      "time",
      "import signal\nsignal.signal(signal.SIGTERM, lambda *_: os._exit(0))\nsignal.pause()");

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
    return code + "\nimport time; time.sleep(1.5)";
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
