package dev.millrace.backup.format;

import dev.millrace.content.erased.ErasedList;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.Optional;

/// What a repository knows to be erased. It holds for all its snapshots, also the older ones.
public final class ErasureLog {

  private static final String FILE = "millrace-erased";

  private ErasureLog() {}

  /// Adds the erasures of the store.
  public static void extend(Repository repository, ErasedList ofStore) {
    Optional<ErasedList> known = find(repository);
    if (known.isEmpty() || !ofStore.since(known.get()).isEmpty()) {
      var bytes = new ByteArrayOutputStream();
      try {
        ofStore.plus(known.orElse(ErasedList.EMPTY)).writeTo(bytes);
      } catch (IOException e) {
        throw new UncheckedIOException(e);
      }
      repository.write(FILE, bytes.toByteArray());
    }
  }

  /// Reads the file; absent when it is lost.
  public static Optional<ErasedList> find(Repository repository) {
    return repository
        .read(FILE)
        .map(bytes -> {
          try {
            return ErasedList.readFrom(new ByteArrayInputStream(bytes));
          } catch (IOException e) {
            throw new UncheckedIOException(e);
          }
        });
  }

  /// All erasures. The newest snapshot stands in for a file that is lost.
  public static ErasedList read(BlobIndex index) {
    return find(index.repository())
        .orElseGet(() ->
            ErasedList.of(
                new PageReader(index)
                    .records(index.repository().snapshots().choose(Optional.empty()))));
  }
}
