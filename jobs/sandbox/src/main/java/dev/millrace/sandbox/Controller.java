package dev.millrace.sandbox;

import java.util.Locale;

/// A cgroup controller: a resource that the kernel can limit or measure.
enum Controller {
  MEMORY,
  PIDS,
  CPU,
  CPUACCT,
  FREEZER;

  String kernelName() {
    return name().toLowerCase(Locale.ROOT);
  }
}
