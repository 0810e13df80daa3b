package dev.millrace.recovery;

import dev.millrace.base.MillraceException;
import dev.millrace.content.ContentStore;
import dev.millrace.content.ErasedListFile;
import dev.millrace.content.erased.ErasedList;
import dev.millrace.model.BucketName;
import java.io.IOException;
import java.io.InputStream;
import java.util.ArrayList;
import java.util.List;

/// The list of permanently erased files, merged from all copies of the list on this node's disks.
/// The list is stored outside the catalog too, so that restoring an older catalog doesn't bring
/// those files back.
///
/// @param damaged whether any copy couldn't be read
record ErasedCopies(ErasedList list, boolean damaged) {
  static final String DAMAGED =
      "a list of erased files is damaged, so some may be back: erase them again";

  static ErasedCopies find(RecoveryParts parts) {
    List<VersionSalvage.Salvaged> copies = new ArrayList<>();
    // The list is stored as a file next to the catalog's backup copies, whose chunks have a tag in
    // their ids. Without a catalog, its versions are found by scanning the disks for tagged chunks
    // and reassembling (salvaging) files from them. Versions that lack a chunk are ignored.
    try (VersionSalvage salvage =
        parts.scan().salvage(ChunkScan.Scope.TAGGED, BucketName.CATALOG::equals)) {
      salvage.assemble(
          found -> {
            if (found.key().equals(ErasedListFile.KEY)) {
              copies.add(found);
            }
          },
          _ -> {});
    }
    ErasedList list = ErasedList.EMPTY;
    boolean damaged = false;
    ContentStore content = parts.contentWithoutCatalog();
    for (VersionSalvage.Salvaged copy : copies) {
      try (InputStream bytes = content.open(RecoveryParts.stored(copy, "")).stream()) {
        list = list.plus(ErasedList.readFrom(bytes));
      } catch (IOException _) {
        damaged = true;
      } catch (MillraceException e) {
        if (!RecoveryParts.isMissingOrDamaged(e)) {
          throw e;
        }
        damaged = true;
      }
    }
    return new ErasedCopies(list, damaged);
  }
}
