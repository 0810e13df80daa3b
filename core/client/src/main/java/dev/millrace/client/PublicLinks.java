package dev.millrace.client;

import dev.millrace.base.ErrorCode;
import dev.millrace.base.MillraceException;
import dev.millrace.client.access.Caller;
import dev.millrace.client.operation.LinkOperations;
import dev.millrace.model.ByteRange;
import dev.millrace.model.ObjectInfo;
import java.io.InputStream;
import java.io.OutputStream;
import java.util.List;
import java.util.Optional;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import java.util.function.Function;

/// Share links, for anyone who has one. No failure names a bucket or a key. Thread-safe.
public interface PublicLinks {
  /// The path of a link is this, followed by its token.
  String PATH = "/s/";

  /// The person who uses a link.
  ///
  /// @param pass an earlier [OpenLink#pass], which stands for the password
  record Visitor(String address, Optional<String> password, Optional<String> pass) {}

  /// Checks a link, the present rights of its maker, and its password.
  ///
  /// @throws dev.millrace.base.MillraceException NO_SUCH_RECORD when it is unknown, revoked or
  ///   suspended; LINK_ENDED when it has expired, or is used up and this address has no download to
  ///   resume; UNAUTHENTICATED without the right password; TOO_MANY_REQUESTS
  OpenLink open(String token, Visitor visitor);

  /// Opens what was shared with the caller's account. Fails with NO_SUCH_RECORD for any other link.
  default OpenLink openReceived(Caller caller, String id) {
    throw new MillraceException(ErrorCode.UNSUPPORTED, "share: not served here: ask a gateway");
  }

  /// The folder of an upload link.
  interface Inbox {
    /// The metadata in which a file has the name that its sender gave, URL-encoded.
    String SENDER = "millrace-sender";

    /// The limits of the link, or those of a quota where these are lower.
    LinkOperations.Allowance allowance();

    /// Fails as [#add] would for lack of room, and tells the link's owner.
    default void requireRoom(long sizeBytes) {}

    /// Stores a new file. A name that is taken gets a number, and the visitor is not told.
    ///
    /// @throws MillraceException INVALID_KEY for a name with a folder, TOO_LARGE beyond the
    ///   allowance
    void add(String name, long sizeBytes, InputStream body);

    /// Stores a new file, also in a folder. A folder that this sender has not made gets a number.
    ///
    /// @param folder empty, or its names, each with a `/` after it
    /// @param sender the name that the visitor gives, or empty
    /// @param batch any text that the files of one upload share, or empty. It keeps apart the
    ///   folders of senders who give the same name, or none
    default void add(
        String folder, String name, String sender, String batch, long sizeBytes, InputStream body) {
      add(folder + name, sizeBytes, body);
    }
  }

  /// What a link tells its visitors.
  ///
  /// @param sharedBy the name of its maker's account; absent for the home's token
  /// @param name of the file or folder, without the folders above it
  record About(
      Optional<String> sharedBy,
      String name,
      boolean folder,
      Optional<Long> expiresMillis,
      Optional<Long> limit,
      long downloads) {}

  /// A file in a shared folder.
  record Entry(String path, long sizeBytes, long createdMillis) {}

  /// A shared file version, and a reader that writes a range of it to a stream.
  record PreviewSource(ObjectInfo file, BiConsumer<ByteRange, OutputStream> reader) {}

  /// A page of a shared folder.
  ///
  /// @param folders their paths, each with a `/` at its end
  /// @param next where the next page begins
  record Listing(List<String> folders, List<Entry> files, Optional<String> next) {}

  /// A link that was checked for one request. A path is the part of a key after the shared folder,
  /// and is empty for the shared file or folder itself. Calls fail with NO_SUCH_KEY for anything
  /// that is not there.
  interface OpenLink {
    About about();

    /// Returns the full name of the link's creator, if their account has one.
    default Optional<String> sharedByFullName() {
      return Optional.empty();
    }

    /// Opens a shared file so that a thumbnail can be made of it. This is audited as a view and
    /// doesn't count as a download, so a link with a download limit fails with ACCESS_DENIED.
    default PreviewSource preview(String path) {
      throw new MillraceException(
          ErrorCode.UNSUPPORTED, "preview: not supported here: download the file");
    }

    /// The time at which the shared file expires, if that comes before the end of the link.
    default Optional<Long> fileEndMillis() {
      return Optional.empty();
    }

    /// Returns the folder of an upload link, or nothing for another link. An upload link shows and
    /// gives no files.
    default Optional<Inbox> inbox() {
      return Optional.empty();
    }

    /// Returns a token that stands for the password for some hours, at every gateway, until the
    /// password is changed.
    String pass();

    /// Fails with LINK_ENDED when no new download can begin.
    void requireDownloadsLeft();

    Entry stat(String path);

    Listing list(String path, Optional<String> after);

    /// Opens a shared file, as [Files#openChosen] does. The download is counted when its bytes are
    /// written, which can fail with LINK_ENDED before the first byte.
    OpenObject open(String path, Function<ObjectInfo, ByteRange> choice);

    /// Tells how to read a file from a position on. It counts no download. A link with a limit, or
    /// with less time left than a plan lasts, gives no chunks.
    LinkPlan plan(String path, String name, long from);

    /// Lists a folder, and gives `sender` a writer of its ZIP archive, which counts as one download
    /// when it is called.
    void zip(String path, Consumer<Consumer<OutputStream>> sender);
  }
}
