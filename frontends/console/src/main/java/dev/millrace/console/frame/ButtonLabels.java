package dev.millrace.console.frame;

import static java.util.Map.entry;

import java.util.Map;
import java.util.regex.Pattern;

/// Replaces the commands that a message suggests with the console's buttons, where a button does
/// the same. Pure.
public final class ButtonLabels {
  /// Maps a pattern for the words after `millrace` to the button.
  private static final Map<String, String> BUTTONS =
      Map.ofEntries(
          entry("backup init( TARGET)?", "“Back up to a folder” under Backup"),
          entry("backup opt-out", "“Opt out of backups” under Backup"),
          entry("backup resume", "“Confirm restore” under Backup"),
          entry("backup run", "“Back up now” under Backup"),
          entry("backup verify", "“Verify” under Backup"),
          entry("drain \\S+", "“Drain” under Machines"),
          entry("rules edit \\S+ --owner NAME", "“Change owner” on the rule’s page"),
          entry("rules resume \\S+", "“Resume” on the rule’s page"),
          entry("rules rm \\S+", "“Remove” on the rule’s page"),
          entry("users enable \\S+", "“Enable” under People"),
          entry("watchers rm( \\S+)?", "“Remove” under Watchers"));

  /// A command that the message continues with an option has no button.
  private static final Pattern COMMAND =
      Pattern.compile("(\\brun )?'millrace ([^']+)'(?! (?:with|and) --)");

  private ButtonLabels() {}

  /// For example, `fix the cause, and run 'millrace backup run'` becomes `fix the cause, and choose
  /// “Back up now” under Backup`.
  public static String of(String message) {
    return COMMAND
        .matcher(message)
        .replaceAll(found ->
            BUTTONS.entrySet().stream()
                .filter(button -> found.group(2).matches(button.getKey()))
                .map(button -> (found.group(1) == null ? "" : "choose ") + button.getValue())
                .findAny()
                .orElse("$0"));
  }
}
