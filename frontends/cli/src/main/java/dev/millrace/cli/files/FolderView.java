package dev.millrace.cli.files;

import dev.millrace.base.Limits;
import dev.millrace.cli.command.SelectedObjects;
import dev.millrace.cli.command.StoredListing;
import dev.millrace.cli.command.StoredListing.Item;
import dev.millrace.cli.command.UsageException;
import dev.millrace.cli.local.LookaheadIterator;
import dev.millrace.client.Files;
import dev.millrace.model.KeySelection;
import dev.millrace.model.KeySelection.Reach;
import dev.millrace.model.ListRequest;
import dev.millrace.model.Listed;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.Iterator;
import java.util.List;
import java.util.Optional;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;

/// Presents selected objects as `ls` shows them: the objects, plus one entry for each subfolder
/// that isn't expanded. Not thread-safe.
final class FolderView extends LookaheadIterator<Item> {
  private final KeySelection selection;
  private final boolean allVersions;

  /// The listings that remain to be read, one after another.
  private final Deque<Iterator<Item>> parts;

  private String lastFolderName = "";

  private FolderView(SelectedObjects selected, List<Iterator<Item>> parts) {
    this.selection = selected.selection();
    this.allVersions = selected.allVersions();
    this.parts = new ArrayDeque<>(parts);
  }

  /// Creates the view of a selection. There are three cases:
  ///
  /// - A name with wildcards. If they are all in the last segment, as in `a/*.txt`, one level of
  ///   that folder is listed. Otherwise all matching keys are listed, and collapsed into folders.
  /// - A folder, such as `a/`, or a whole bucket. One level of it is listed.
  /// - A plain name, such as `a`. It may be both an object and a folder, so both are listed.
  ///
  /// @param selected a selection with [Reach#TREE]
  /// @param delimiter the text that ends a folder name
  static FolderView of(Files files, SelectedObjects selected, String delimiter) {
    KeySelection selection = selected.selection();
    if (selection.wildcards()) {
      if (!delimiter.equals("/")) {
        throw new UsageException("wildcards always use '/': omit --delimiter");
      }
      return new FolderView(
          selected,
          List.of(
              selection.withinFolder()
                  ? listOneLevel(files, selected, selection.prefix(), delimiter)
                  : items(selected.list(files), selection::shown)));
    }
    if (selection.under()) {
      return new FolderView(
          selected, List.of(listOneLevel(files, selected, selection.name(), delimiter)));
    }
    SelectedObjects object =
        new SelectedObjects(
            selected.bucket(),
            KeySelection.literal(selection.name(), Reach.OBJECT, selection.filter()),
            selected.allVersions());
    return new FolderView(
        selected,
        List.of(
            items(object.list(files), selection::shown),
            listOneLevel(files, selected, selection.name() + "/", delimiter)));
  }

  private static Iterator<Item> listOneLevel(
      Files files, SelectedObjects selected, String prefix, String delimiter) {
    return new StoredListing(
        files,
        new ListRequest(
            selected.bucket(),
            prefix,
            delimiter,
            selected.allVersions(),
            Optional.empty(),
            Limits.PAGE_ENTRIES));
  }

  /// Converts listed objects to items. A key that `displayName` maps to a different name becomes a
  /// folder.
  static Iterator<Item> items(Iterator<Listed> listing, UnaryOperator<String> displayName) {
    return new Iterator<>() {
      @Override
      public boolean hasNext() {
        return listing.hasNext();
      }

      @Override
      public Item next() {
        Listed listed = listing.next();
        String name = displayName.apply(listed.key().value());
        return name.equals(listed.key().value())
            ? Item.of(listed)
            : new Item(name, Optional.empty());
      }
    };
  }

  @Override
  protected @Nullable Item findNext() {
    while (!parts.isEmpty()) {
      if (!parts.getFirst().hasNext()) {
        parts.removeFirst();
        continue;
      }
      Item item = parts.getFirst().next();
      if (item.listed().filter(Listed::folderMarker).isPresent() && isOwnMarker(item.name())) {
        continue;
      }
      if (item.listed().isEmpty()) {
        // The item is a subfolder. Consecutive keys may have been collapsed into the same one.
        boolean repeated = item.name().equals(lastFolderName);
        lastFolderName = item.name();
        if (!repeated && selection.selectsFolder(item.name())) {
          return item;
        }
      } else if (selection.selects(item.name())) {
        return item;
      }
    }
    return null;
  }

  /// Whether the key is the marker object (an empty object whose key ends with `/`) of the listed
  /// folder itself, which is hidden. A listing of versions includes it, because its versions can be
  /// destroyed.
  private boolean isOwnMarker(String key) {
    return !allVersions && (key.equals(selection.name()) || key.equals(selection.name() + "/"));
  }
}
