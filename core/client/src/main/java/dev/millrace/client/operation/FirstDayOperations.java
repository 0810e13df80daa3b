package dev.millrace.client.operation;

import static dev.millrace.client.access.Permission.ADMINISTRATOR;

import dev.millrace.client.operation.Operation.None;
import java.util.Optional;

/// Operations behind the setup checklist for a new administrator, which asks them to back up the
/// master key. None of the operations returns the key itself.
public final class FirstDayOperations {
  /// The state of the setup steps that no other operation reports.
  ///
  /// @param keyFile the master key file on this gateway's machine, or absent if the keys come from
  ///   the environment
  /// @param keyNumber the number of the current master key
  /// @param keySaved whether someone has confirmed a backup copy that includes this key
  /// @param publicUrl the base URL of this gateway's links
  /// @param hidden whether the person who confirmed that copy also dismissed the checklist. Like
  ///   `keySaved`, it becomes false again when the master key is rotated
  public record FirstDay(
      Optional<String> keyFile,
      int keyNumber,
      boolean keySaved,
      String publicUrl,
      boolean hidden) {}

  /// Confirms that the key file has been backed up. Fails with PRECONDITION_FAILED if `keyNumber`
  /// is not the current key.
  ///
  /// @param hideList whether to dismiss the setup checklist as well
  public record KeySaved(int keyNumber, boolean hideList) {}

  public static final Operation<None, FirstDay> STATE =
      Operation.of(
          "first-day",
          "GET /first-day",
          ADMINISTRATOR,
          None.class,
          FirstDay.class,
          "Shows where the master key is stored and whether a backup copy has been confirmed");
  public static final Operation<KeySaved, None> CONFIRM =
      Operation.of(
          "confirm-key-copy",
          "POST /first-day",
          ADMINISTRATOR,
          KeySaved.class,
          None.class,
          "Confirms that the master key has been backed up");

  private FirstDayOperations() {}
}
