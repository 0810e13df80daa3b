package dev.millrace.sandbox.cgroup;

import java.util.Locale;

/// A cgroup controller: a resource that the kernel can limit or measure.
public enum Controller {
  MEMORY,
  PIDS,
  CPU,
  CPUACCT,
  FREEZER;

  public String kernelName() {
    return name().toLowerCase(Locale.ROOT);
  }
}
