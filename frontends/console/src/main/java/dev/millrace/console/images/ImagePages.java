package dev.millrace.console.images;

import dev.millrace.base.Clock;
import dev.millrace.base.MillraceException;
import dev.millrace.client.Files;
import dev.millrace.client.PublicLinks;
import dev.millrace.console.files.FilePages;
import dev.millrace.console.files.FileType;
import dev.millrace.console.files.Folder;
import dev.millrace.console.files.Preview;
import dev.millrace.console.frame.ConsoleRequest;
import dev.millrace.console.frame.Problem;
import dev.millrace.console.frame.Routes;
import dev.millrace.console.frame.Url;
import dev.millrace.model.ByteRange;
import dev.millrace.model.ObjectInfo;
import dev.millrace.model.ObjectRef;
import dev.millrace.model.SymbolicLinks;
import dev.millrace.sandbox.Sandbox;
import java.io.OutputStream;
import java.time.Duration;
import java.util.Optional;

/// Serves thumbnails and larger previews of stored images to the web console, as JPEG. Thread-safe.
///
/// A preview takes two requests. `picture-view` converts the image, and returns an HTML fragment
/// with its caption and page buttons. The fragment's `<img>` then fetches the JPEG from `picture`.
public final class ImagePages {
  private static final int THUMBNAIL_PIXELS = 256;
  private static final int PREVIEW_PIXELS = 2048;

  /// How many pages of a multi-page image are counted beyond the one that is shown. The count is
  /// limited because each page can cost a read from the store.
  private static final int COUNTED_PAGES = 2000;

  private static final int MAX_PAGE = 1_000_000;

  private static final Duration TIME_LIMIT = Duration.ofSeconds(20);

  /// A preview of one page, counted from 1.
  public record View(ObjectRef file, int page, Picture picture) {
    /// Returns the URL of a route for this file, such as `/picture`, with the given page number.
    public String url(String action, Object otherPage) {
      return Url.of(Folder.urlOf(file, action), "page", otherPage);
    }
  }

  private final DecoderProcess decoder;

  /// Holds up to 768 thumbnails of at most 32 KiB each.
  private final ThumbnailCache thumbnails = new ThumbnailCache(768, 32 << 10);

  /// Holds a preview between its two requests. There is space for 4 of at most 2 MiB each.
  private final ThumbnailCache previews = new ThumbnailCache(4, 2 << 20);

  private ImagePages(Sandbox sandbox, Clock clock) {
    decoder = new DecoderProcess(sandbox, () -> clock.stretch(TIME_LIMIT));
  }

  /// Adds the routes, and returns the instance that serves them.
  public static ImagePages addTo(Routes routes, Sandbox sandbox, Clock clock) {
    var pages = new ImagePages(sandbox, clock);
    routes.get(
        "/files/{bucket}/thumbnail",
        request -> pages.send(request, pages.thumbnails, THUMBNAIL_PIXELS));
    routes.get(
        "/files/{bucket}/picture", request -> pages.send(request, pages.previews, PREVIEW_PIXELS));
    routes.get("/files/{bucket}/picture-view", pages::view);
    return pages;
  }

  /// Returns the URL of the image to show for a file in a grid, if there is one. An image that the
  /// server can't convert, such as WebP, is sent at full size unless it is too large, and the
  /// browser scales it.
  public static Optional<String> thumbnailUrl(ObjectRef file, long sizeBytes) {
    if (Preview.converts(file.key())) {
      return Optional.of(Folder.urlOf(file, "/thumbnail"));
    }
    return FileType.of(file.key())
        .mediaType()
        .filter(type -> type.startsWith("image/") && sizeBytes <= Preview.MAX_IMAGE_BYTES)
        .map(_ -> Folder.urlOf(file, "/image"));
  }

  private void view(ConsoleRequest request) {
    ObjectInfo file = SymbolicLinks.requireFile(request.files().stat(FilePages.ref(request)));
    int page = page(request);
    Picture picture;
    try {
      picture = convert(request.files(), file, PREVIEW_PIXELS, page, COUNTED_PAGES);
    } catch (MillraceException e) {
      if (page > 1) {
        throw e; // The previous page stays on the screen, with its buttons.
      }
      request.fragment("files/no-picture", Problem.of(e));
      return;
    }
    previews.put(cacheSecret(file, page), picture.jpeg().toArray());
    request.fragment("files/picture", new View(file.ref(), page, picture));
  }

  /// Sends one page of an image as a JPEG whose width and height are at most `sidePixels`.
  private void send(ConsoleRequest request, ThumbnailCache cache, int sidePixels) {
    Files files = request.files();
    ObjectInfo file = SymbolicLinks.requireFile(files.stat(FilePages.ref(request)));
    int page = page(request);
    Optional<byte[]> cached = cache.get(cacheSecret(file, page));
    byte[] jpeg =
        cached.orElseGet(
            () -> convert(files, file, sidePixels, page, /* laterPages= */ 0).jpeg().toArray());
    if (cached.isPresent()) {
      // Read a byte even on a cache hit, because the audit log must record everyone who has seen
      // the image.
      files.get(file.ref(), new ByteRange.Between(0, 0), OutputStream.nullOutputStream());
    } else {
      cache.put(cacheSecret(file, page), jpeg);
    }
    request.respond("image/jpeg", jpeg);
  }

  /// Sends the thumbnail of a file in a share link.
  public void sendThumbnail(ConsoleRequest request, PublicLinks.PreviewSource source) {
    // This is the first page, which the cache numbers 1 and the decoder 0.
    String secret = cacheSecret(source.file(), /* page= */ 1);
    var conversion =
        new DecoderProcess.Request(
            THUMBNAIL_PIXELS, /* page= */ 0, /* laterPages= */ 0, source.file().sizeBytes());
    byte[] jpeg =
        thumbnails
            .get(secret)
            .orElseGet(() -> {
              byte[] converted = decoder.convert(conversion, source.reader()).jpeg().toArray();
              thumbnails.put(secret, converted);
              return converted;
            });
    request.respond("image/jpeg", jpeg);
  }

  private static int page(ConsoleRequest request) {
    return request.query().clamped("page", 1, MAX_PAGE);
  }

  /// Returns the secret from which [ThumbnailCache] derives the lookup key and the encryption key
  /// for one page of a file version. It comes from the version's metadata, so once the version has
  /// been erased, nobody can decrypt its cached images.
  private static String cacheSecret(ObjectInfo file, int page) {
    return file.id() + " " + file.etag() + " " + file.createdMillis() + " " + page;
  }

  /// Converts one page of an image to JPEG.
  ///
  /// @param page counted from 1, whereas the decoder counts from 0
  /// @param laterPages the maximum number of pages to count after this one
  private Picture convert(Files files, ObjectInfo file, int sidePixels, int page, int laterPages) {
    // The decoder reads byte ranges. In some buckets, a full download makes the file expire later,
    // but reading ranges doesn't count as one.
    return decoder.convert(
        new DecoderProcess.Request(sidePixels, page - 1, laterPages, file.sizeBytes()),
        (range, sink) -> files.get(file.ref(), range, sink));
  }
}
