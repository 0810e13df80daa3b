package dev.millrace.console.share;

import dev.millrace.client.PublicLinks;
import dev.millrace.client.operation.LinkOperations;
import dev.millrace.console.files.Preview;
import dev.millrace.console.frame.Url;
import dev.millrace.model.KeyPaths;
import java.util.Optional;

/// What the page of a link shows: a file, or a page of a folder.
///
/// @param url the path of the link itself
/// @param sender the name to show for the link's creator
/// @param path below the shared folder; empty for what the link names
/// @param fileEndMillis when the shared file ends, if the link would last longer
public record Shared(
    String url,
    String sender,
    PublicLinks.About about,
    String path,
    Optional<PublicLinks.Entry> file,
    Optional<PublicLinks.Listing> listing,
    Optional<Long> fileEndMillis) {

  /// The form for the password of a link.
  ///
  /// @param problem empty before the first attempt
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

  /// The last part of a path. That of a folder has no `/` at its end, unless it is empty.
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
            && Preview.converts(name(about, entry.path()))
        ? Optional.of(Url.of(url + "/thumbnail", "path", entry.path()))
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
