package dev.millrace.client.operation;

import static dev.millrace.client.access.Permission.ADMINISTRATOR;

import dev.millrace.client.operation.Operation.None;
import java.util.List;
import java.util.Optional;

/// What an administrator's first steps need to know. No operation returns a key.
public final class FirstDayOperations {
  /// The state of the steps that no other operation tells.
  ///
  /// @param keyFile on this gateway's machine; absent when the keys come from the environment
  /// @param keyNumber of the master key in use
  /// @param keySaved whether someone has confirmed a copy that has this key
  /// @param publicUrl with which this gateway's links begin
  /// @param hidden whether someone has put the list away since then
  public record FirstDay(
      Optional<String> keyFile,
      int keyNumber,
      boolean keySaved,
      String publicUrl,
      boolean hidden) {}

  /// Says that the key file was copied. Fails with PRECONDITION_FAILED when `keyNumber` is not the
  /// one in use.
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

  static final List<Operation<?, ?>> ALL = List.of(STATE, CONFIRM);

  private FirstDayOperations() {}
}
