package dev.millrace.model.catalog;

import static java.nio.charset.StandardCharsets.UTF_8;

import dev.millrace.base.ByteUnits;
import dev.millrace.base.Bytes;
import dev.millrace.base.Check;
import dev.millrace.base.ErrorCode;
import dev.millrace.base.MillraceException;
import dev.millrace.base.Text;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;

/// Writes or deletes one of the catalog's key-value records ([StoredRecord]). The constructor fails
/// with INVALID_ARGUMENT for an invalid kind or key, and with TOO_LARGE for a value above
/// [#VALUE_BYTES].
///
/// @param kind the record's type, which serves as a namespace for keys: 1 to 64 characters from
///   `A-Z a-z 0-9 . _ -`
/// @param key valid Unicode of at most [#KEY_BYTES] in UTF-8; may be empty
/// @param expectedRevision the revision that the record must have for the change to be made. It is
///   0 if the record must not exist, and absent for an unconditional change
/// @param value absent to delete the record, which need not exist
/// @param format the lowest cluster data format version that allows this change, or 0 if any does.
///   It is only for the code that submits the change, and is not sent to the catalog
public record RecordChange(
    String kind, String key, OptionalLong expectedRevision, Optional<Bytes> value, int format) {
  /// The maximum key size, which is more than enough for a bucket name plus an object key.
  public static final int KEY_BYTES = 2048;

  public static final int VALUE_BYTES = (int) (256 * ByteUnits.KIB);

  /// The maximum number of changes in one command.
  public static final int COMMAND_CHANGES = 1000;

  /// The maximum total size of the values in one command.
  public static final int COMMAND_BYTES = (int) (4 * ByteUnits.MIB);

  private static final int MAX_KIND_LENGTH = 64;

  public RecordChange {
    checkName(kind, key);
    Check.that(expectedRevision.orElse(0) >= 0, "revision %s", expectedRevision);
    int valueBytes = value.map(Bytes::length).orElse(0);
    if (valueBytes > VALUE_BYTES) {
      throw tooLarge("record of kind " + kind, valueBytes + " bytes", VALUE_BYTES);
    }
  }

  /// Writes a record, whether it exists or not.
  public static RecordChange put(String kind, String key, Bytes value) {
    return new RecordChange(kind, key, OptionalLong.empty(), Optional.of(value), 0);
  }

  /// Deletes a record, whether it exists or not.
  public static RecordChange delete(String kind, String key) {
    return new RecordChange(kind, key, OptionalLong.empty(), Optional.empty(), 0);
  }

  /// Returns a copy of this change that applies only if the record has the given revision. Pass 0
  /// to require that the record doesn't exist.
  public RecordChange expecting(long revision) {
    return new RecordChange(kind, key, OptionalLong.of(revision), value, format);
  }

  /// Fails with PRECONDITION_FAILED if this change expects a different revision.
  ///
  /// @param revision the record's current revision, or 0 if it doesn't exist
  public void require(long revision) {
    if (expectedRevision.orElse(revision) != revision) {
      // The message omits the key, which may be a secret or the name of another user's file.
      throw new MillraceException(
          ErrorCode.PRECONDITION_FAILED,
          "record of kind "
              + kind
              + (expectedRevision.getAsLong() == 0 ? ": it already exists" : ": it has changed")
              + ": nothing was changed; check its current state and try again");
    }
  }

  /// Returns the total size of the changes' values.
  public static long valueBytes(List<RecordChange> changes) {
    return changes.stream().flatMap(c -> c.value.stream()).mapToLong(Bytes::length).sum();
  }

  /// Checks one command's changes against the limits, and returns an immutable copy.
  ///
  /// @throws MillraceException TOO_LARGE
  static List<RecordChange> ofCommand(List<RecordChange> changes) {
    if (changes.size() > COMMAND_CHANGES) {
      throw tooLarge("change of records", changes.size() + " records", COMMAND_CHANGES);
    }
    if (valueBytes(changes) > COMMAND_BYTES) {
      throw tooLarge("change of records", valueBytes(changes) + " bytes", COMMAND_BYTES);
    }
    return List.copyOf(changes);
  }

  /// @throws MillraceException INVALID_ARGUMENT
  static void checkName(String kind, String key) {
    if (kind.isEmpty()
        || kind.length() > MAX_KIND_LENGTH
        || !kind.chars().allMatch(RecordChange::isKindCharacter)) {
      throw MillraceException.invalid(
          "kind '%s': not a kind of record: use 1 to 64 letters, digits, '.', '_' and '-'"
              .formatted(Text.printable(kind)));
    }
    // `codePoints()` combines valid surrogate pairs, so any surrogate that it yields is unpaired.
    if (key.length() > KEY_BYTES
        || key.getBytes(UTF_8).length > KEY_BYTES
        || key.codePoints().anyMatch(point -> Character.getType(point) == Character.SURROGATE)) {
      throw MillraceException.invalid(
          "record of kind %s: its key is not valid Unicode of at most %s bytes: use another"
              .formatted(kind, KEY_BYTES));
    }
  }

  private static boolean isKindCharacter(int c) {
    return c < 0x80 && (Character.isLetterOrDigit(c) || c == '.' || c == '_' || c == '-');
  }

  private static MillraceException tooLarge(String what, String size, int limit) {
    return new MillraceException(
        ErrorCode.TOO_LARGE,
        what + ": " + size + " are more than the " + limit + " allowed: split it up");
  }
}
