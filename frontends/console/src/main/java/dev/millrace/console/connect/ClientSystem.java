package dev.millrace.console.connect;

import dev.millrace.base.ShellWords;

/// The operating system of a user's computer, with the syntax of its shell.

public enum ClientSystem {
  WINDOWS("Windows", "PowerShell"),
  MACOS("macOS", "Terminal"),
  LINUX("Linux", "a terminal");

  private final String label;
  private final String terminal;

  ClientSystem(String label, String terminal) {
    this.label = label;
    this.terminal = terminal;
  }

  static ClientSystem ofUserAgent(String agent) {
    return agent.contains("Windows") ? WINDOWS : agent.contains("Mac OS") ? MACOS : LINUX;
  }

  public String label() {
    return label;
  }

  String terminal() {
    return terminal;
  }

  /// Quotes text as one literal argument. PowerShell also treats curly quotes as quotes.
  String quote(String text) {
    return this == WINDOWS
        ? "'" + text.replaceAll("['‘’‚‛]", "$0$0") + "'"
        : ShellWords.literal(text);
  }

  /// Whether a quoted argument reaches `millrace` unchanged. On Windows, the client may be started
  /// by a batch file, which parses its arguments again. PowerShell quotes an argument for the batch
  /// file only if it contains a space, so characters such as `&` are unsafe otherwise.
  boolean reachesCommandUnchanged(String text) {
    String special = text.contains(" ") ? "%!\"\r\n" : "%!\"\r\n&|<>^()";
    return this != WINDOWS || text.chars().noneMatch(c -> special.indexOf(c) >= 0);
  }

  String setVariable(String name, String value) {
    return (this == WINDOWS ? "$env:" + name + " = " : "export " + name + "=") + quote(value);
  }

  /// A command that writes ASCII text to a file. Windows PowerShell's `>` would write UTF-16.
  String writeFile(String quotedPath, String text) {
    return this == WINDOWS
        ? "Set-Content -Encoding ascii -LiteralPath " + quotedPath + " -Value " + quote(text)
        : "echo " + quote(text) + " > " + quotedPath;
  }
}
