package dev.millrace.sandbox;

/// The properties that the sandbox's self-test checks, in the order in which a report lists them.
/// Some are optional, such as `REUSE`, and which are tested depends on the sandbox level.
public enum IsolationProperty {
  BUBBLEWRAP("bubblewrap", ""),
  NAMESPACES("namespaces", ""),
  NETWORK("network", "network"),
  READ_ONLY("read-only files", "read-only"),
  HOST_FILES("files of this machine", "host-files"),
  PROCESSES("other processes", "processes"),
  ENVIRONMENT("environment of the node", ""),
  PRIVILEGES("privileges", "privileges"),
  SYSTEM_CALLS("system calls", "system-calls"),
  SCRATCH("scratch size", "scratch"),
  MEMORY("memory limit", ""),
  PROCESS_LIMIT("process limit", ""),
  PROCESSOR_LIMIT("processor limit", ""),
  KILL("kill", ""),
  REUSE("reuse", "");

  private final String title;
  private final String key;

  IsolationProperty(String title, String key) {
    this.title = title;
    this.key = key;
  }

  /// The name shown to users.
  public String title() {
    return title;
  }

  /// The property's name in the output of the self-test script (`look.sh` or `look-restricted.sh`),
  /// or an empty string if it is tested elsewhere.
  public String selfTestKey() {
    return key;
  }
}
