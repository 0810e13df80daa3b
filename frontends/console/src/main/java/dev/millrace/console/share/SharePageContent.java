package dev.millrace.console.share;

import dev.millrace.client.PublicLinks;
import dev.millrace.client.operation.LinkOperations;
import dev.millrace.console.files.Preview;
import dev.millrace.console.files.StoredPage;
import dev.millrace.console.frame.Url;
import dev.millrace.model.KeyPaths;
import java.util.Optional;

/// The contents of a share link's page: a file, or one page of a folder.
///
/// @param url the URL path of the link itself
/// @param sender the name to show for the link's creator
/// @param path the path within the shared folder, or an empty string for the shared item itself
/// @param fileEndMillis when the shared file expires, if that is before the link does
public record SharePageContent(
    String url,
    String sender,
    PublicLinks.About about,
    String path,
    Optional<PublicLinks.Entry> file,
    Optional<PublicLinks.Listing> listing,
    Optional<Long> fileEndMillis) {

  /// The password form of a protected link.
  ///
  /// @param problem the error message, or an empty string before the first attempt
  public record Locked(String url, String problem) {}

  /// The page of an upload link.
  public record Upload(
      String url, String sender, PublicLinks.About about, LinkOperations.Allowance allowance) {}

  public String name() {
    return name(about, path);
  }

  static String name(PublicLinks.About about, String path) {
    return path.isEmpty() ? about.name() : nameOf(path);
  }

  /// Returns the last segment of a path. A folder's trailing slash is removed, unless the folder's
  /// name is empty.
  public static String nameOf(String entry) {
    String name = entry.substring(KeyPaths.parent(entry).length());
    return name.length() > 1 && name.endsWith("/") ? name.substring(0, name.length() - 1) : name;
  }

  public String pageOf(String entry) {
    return Url.of(url, "path", entry);
  }

  public String downloadOf(String entry) {
    return Url.of(url, "path", entry, "download", 1);
  }

  /// Returns the URL of a file's thumbnail, if it is an image and the link has no download limit.
  public Optional<String> thumbnailOf(PublicLinks.Entry entry) {
    return about.limit().isEmpty()
            && entry.sizeBytes() > 0
            && !entry.symbolicLink()
            && Preview.converts(name(about, entry.path()))
        ? Optional.of(Url.of(url + "/thumbnail", "path", entry.path()))
        : Optional.empty();
  }

  /// Returns the URL that shows a file as a page, if it is an HTML file.
  public Optional<String> storedPageOf(PublicLinks.Entry entry) {
    return !entry.symbolicLink() && StoredPage.opens(name(about, entry.path()), entry.sizeBytes())
        ? Optional.of(Url.of(url + "/page", "path", entry.path()))
        : Optional.empty();
  }

  public String parentPage() {
    return pageOf(KeyPaths.parent(path));
  }

  public Optional<String> nextPage() {
    return listing
        .flatMap(PublicLinks.Listing::next)
        .map(next -> Url.of(url, "path", path, "after", next));
  }
}
