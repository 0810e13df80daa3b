package dev.millrace.sandbox.cgroup;

/// The reason why the sandbox itself stopped a program, if it did.
public enum StopCause {
  NONE,
  KILLED,
  OUT_OF_TIME,
  OUT_OF_MEMORY,
  OUT_OF_PROCESSES,
  OUT_OF_SCRATCH
}
