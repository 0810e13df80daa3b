package dev.millrace.recovery;

import dev.millrace.catalog.Lineage;
import dev.millrace.recovery.Salvage.Salvaged;
import java.util.Comparator;
import java.util.Optional;

/// A copy of the catalog, or of a part of its log, that was found in the chunks.
record CatalogCopy(CopyName name, Salvaged content) {
  /// Orders copies by their contents: by life, and then by the last entry. A checkpoint comes after
  /// the copy of the log that ends with the same entry.
  static final Comparator<CatalogCopy> ORDER =
      Comparator.comparing((CatalogCopy copy) -> copy.name().lineage())
          .thenComparingLong(copy -> copy.name().lastIndex())
          .thenComparing(copy -> copy.name() instanceof CopyName.Checkpoint)
          .thenComparingLong(copy -> copy.name().firstIndex())
          .thenComparing(copy -> copy.content().version());

  /// Empty for an object that is not a copy of the catalog.
  static Optional<CatalogCopy> of(Salvaged salvaged) {
    return CopyName.of(salvaged.key(), salvaged.version())
        .map(name -> new CatalogCopy(name, salvaged));
  }

  CatalogCopy in(Lineage lineage) {
    return new CatalogCopy(name.in(lineage), content);
  }

  boolean isCheckpoint() {
    return name instanceof CopyName.Checkpoint;
  }

  @Override
  public String toString() {
    return content.key().value();
  }
}
