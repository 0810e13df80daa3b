package dev.millrace.sync;

import dev.millrace.client.Files;
import dev.millrace.local.KeyOrder;
import dev.millrace.local.LookaheadIterator;
import dev.millrace.model.BucketName;
import dev.millrace.model.ListPage;
import dev.millrace.model.ListRequest;
import dev.millrace.model.Listed;
import dev.millrace.model.ObjectRef;
import java.util.Optional;
import java.util.Set;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/// Iterates over a bucket listing of any length, in key order. It holds one page in memory at a
/// time. Not thread-safe.
public final class StoredListing extends LookaheadIterator<StoredListing.Item> {
  /// An object or version, or a common prefix.
  ///
  /// @param name the key or the prefix
  /// @param listed absent for a prefix
  public record Item(String name, Optional<Listed> listed) {
    public static Item of(Listed listed) {
      return new Item(listed.key().value(), Optional.of(listed));
    }
  }

  private final Function<ListRequest, ListPage> pages;
  private ListRequest request;
  private ListPage page;
  private int nextEntry;
  private int nextPrefix;

  /// Reads the first page. Fails with NO_SUCH_BUCKET.
  public StoredListing(Files files, ListRequest request) {
    this(files::list, request);
  }

  private StoredListing(Function<ListRequest, ListPage> pages, ListRequest request) {
    this.pages = pages;
    this.request = request;
    this.page = pages.apply(request);
  }

  /// The current objects under a prefix, without those that are known to be unreadable.
  public static StoredListing readable(Files files, BucketName bucket, String prefix) {
    return new StoredListing(
        request -> withoutLost(files, request), ListRequest.all(bucket, prefix));
  }

  private static ListPage withoutLost(Files files, ListRequest request) {
    ListPage page = files.list(request);
    BucketName bucket = request.bucket();
    Set<ObjectRef> lost =
        Set.copyOf(files.lost(page.entries().stream().map(listed -> listed.in(bucket)).toList()));
    return new ListPage(
        page.entries().stream().filter(listed -> !lost.contains(listed.in(bucket))).toList(),
        page.commonPrefixes(),
        page.next());
  }

  /// All current objects under a prefix.
  public static StoredListing all(Files files, BucketName bucket, String prefix) {
    return new StoredListing(files, ListRequest.all(bucket, prefix));
  }

  @Override
  protected @Nullable Item findNext() {
    while (nextEntry == page.entries().size() && nextPrefix == page.commonPrefixes().size()) {
      if (page.next().isEmpty()) {
        return null;
      }
      request = request.from(page.next().get());
      page = pages.apply(request);
      nextEntry = 0;
      nextPrefix = 0;
    }
    // A page has two sorted lists: objects and common prefixes (folders). Merge them by taking
    // whichever next item sorts first.
    boolean entry = nextEntry < page.entries().size();
    boolean prefix = nextPrefix < page.commonPrefixes().size();
    if (entry
        && (!prefix
            || KeyOrder.compare(
                    page.entries().get(nextEntry).key().value(),
                    page.commonPrefixes().get(nextPrefix))
                <= 0)) {
      Listed listed = page.entries().get(nextEntry++);
      return Item.of(listed);
    }
    return new Item(page.commonPrefixes().get(nextPrefix++), Optional.empty());
  }
}
