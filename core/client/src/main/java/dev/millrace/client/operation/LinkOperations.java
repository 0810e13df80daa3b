package dev.millrace.client.operation;

import static dev.millrace.client.access.Permission.SIGNED_IN;

import dev.millrace.client.access.Right;
import dev.millrace.client.operation.Operation.None;
import dev.millrace.model.BucketName;
import dev.millrace.model.KeyScope;
import dev.millrace.model.VersionId;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;

/// Share links, for those who make them. Making or changing one needs the rights to read and to
/// share. Calls fail with NO_SUCH_RECORD for an unknown link, and for the link of another account.
public final class LinkOperations {
  /// How long a link works unless its maker chooses: seven days.
  public static final long USUAL_LIFE_MILLIS = 7 * 86_400_000L;

  /// Whether a link works.
  public enum State {
    ACTIVE,
    EXPIRED,
    /// The link's limit of downloads is reached.
    USED_UP,
    /// The link's file or its bucket is deleted, or its maker is disabled or lacks a right.
    SUSPENDED
  }

  /// A link.
  ///
  /// @param id names it in lists and in the audit log, and does not open it
  /// @param url the secret that opens it. Only its maker gets it
  /// @param path a key; for a folder it is empty or ends with `/`
  /// @param version absent for the newest version, and for a folder
  /// @param deleted whether it is suspended because its file or folder is deleted
  /// @param rights what it gives
  /// @param recipient the one account that it is for. Such a link has no URL
  /// @param uploads present for a link that takes files, and gives none
  /// @param resultName the name under which the result of a job is downloaded
  /// @param items the files and folders of a link to several, which has no `path` of its own
  /// @param senders the latest names that visitors of an upload link have given, unchecked
  /// @param itemIds an ID for each of `items`, in the same order. Passing one to [#REVOKE_LINK]
  ///   removes only that item, and removing the last one revokes the link
  public record Link(
      String id,
      Optional<String> url,
      String user,
      BucketName bucket,
      String path,
      Optional<VersionId> version,
      boolean folder,
      State state,
      long createdMillis,
      Optional<Long> expiresMillis,
      Optional<Long> limit,
      long downloads,
      boolean hasPassword,
      boolean deleted,
      Set<Right> rights,
      Optional<String> recipient,
      Optional<Allowance> uploads,
      Optional<String> resultName,
      List<Item> items,
      List<String> senders,
      List<String> itemIds) {
    public Link {
      rights = Collections.unmodifiableSet(new TreeSet<>(rights));
    }

    /// A link whose items have no IDs.
    public Link(
        String id,
        Optional<String> url,
        String user,
        BucketName bucket,
        String path,
        Optional<VersionId> version,
        boolean folder,
        State state,
        long createdMillis,
        Optional<Long> expiresMillis,
        Optional<Long> limit,
        long downloads,
        boolean hasPassword,
        boolean deleted,
        Set<Right> rights,
        Optional<String> recipient,
        Optional<Allowance> uploads,
        Optional<String> resultName,
        List<Item> items,
        List<String> senders) {
      this(
          id,
          url,
          user,
          bucket,
          path,
          version,
          folder,
          state,
          createdMillis,
          expiresMillis,
          limit,
          downloads,
          hasPassword,
          deleted,
          rights,
          recipient,
          uploads,
          resultName,
          items,
          senders,
          List.of());
    }

    /// A link to one file or folder, without senders.
    public Link(
        String id,
        Optional<String> url,
        String user,
        BucketName bucket,
        String path,
        Optional<VersionId> version,
        boolean folder,
        State state,
        long createdMillis,
        Optional<Long> expiresMillis,
        Optional<Long> limit,
        long downloads,
        boolean hasPassword,
        boolean deleted,
        Set<Right> rights,
        Optional<String> recipient,
        Optional<Allowance> uploads,
        Optional<String> resultName) {
      this(
          id,
          url,
          user,
          bucket,
          path,
          version,
          folder,
          state,
          createdMillis,
          expiresMillis,
          limit,
          downloads,
          hasPassword,
          deleted,
          rights,
          recipient,
          uploads,
          resultName,
          List.of(),
          List.of());
    }

    /// A link for downloads, whose file exists.
    public Link(
        String id,
        Optional<String> url,
        String user,
        BucketName bucket,
        String path,
        Optional<VersionId> version,
        boolean folder,
        State state,
        long createdMillis,
        Optional<Long> expiresMillis,
        Optional<Long> limit,
        long downloads,
        boolean hasPassword) {
      this(
          id,
          url,
          user,
          bucket,
          path,
          version,
          folder,
          state,
          createdMillis,
          expiresMillis,
          limit,
          downloads,
          hasPassword,
          false,
          Set.of(Right.READ),
          Optional.empty(),
          Optional.empty(),
          Optional.empty());
    }

    /// The files and folders to which it leads.
    public List<KeyScope> places() {
      return items.isEmpty()
          ? List.of(new KeyScope(bucket, path))
          : items.stream().map(it -> new KeyScope(it.bucket(), it.path())).toList();
    }

    /// Names its places for a person, as in `lab/a.txt and 2 more`.
    public String describe() {
      return places().getFirst() + (items.size() > 1 ? " and " + (items.size() - 1) + " more" : "");
    }
  }

  /// A file or a folder of a link to several. `path` and `version` are as in [Link].
  public record Item(BucketName bucket, String path, Optional<VersionId> version) {}

  /// A request for one link to up to 2,000 files and folders. The terms are as in [CreateLink].
  ///
  /// @param keepFolders whether items with the same name are told apart by their folders, whose
  ///   names visitors then see. By default they are numbered
  public record CreateBundleLink(
      List<Item> items,
      Optional<Long> lifeMillis,
      Optional<Long> limit,
      Optional<String> password,
      Optional<Boolean> keepFolders) {
    /// A request that numbers items with the same name.
    public CreateBundleLink(
        List<Item> items,
        Optional<Long> lifeMillis,
        Optional<Long> limit,
        Optional<String> password) {
      this(items, lifeMillis, limit, password, Optional.empty());
    }
  }

  /// A request for a link. `path` and `version` are as in [Link].
  ///
  /// @param lifeMillis 0 for no end; absent for [#USUAL_LIFE_MILLIS]
  /// @param limit the most downloads; absent or 0 for any number
  /// @param password absent or empty for none
  public record CreateLink(
      BucketName bucket,
      String path,
      Optional<VersionId> version,
      Optional<Long> lifeMillis,
      Optional<Long> limit,
      Optional<String> password) {}

  /// Changes the fields that are present, which are as in [CreateLink]. The life counts from this
  /// moment. The limit includes the downloads so far.
  public record ChangeLink(
      String id, Optional<Long> lifeMillis, Optional<Long> limit, Optional<String> password) {}

  /// What an upload link takes in all, and has taken. An upload counts from its beginning.
  public record Allowance(long mostFiles, long mostBytes, long files, long bytes) {}

  /// A request for an upload link. Needs the rights to write and to share.
  ///
  /// @param folder empty, or it ends with `/`
  /// @param lifeMillis as in [CreateLink], and so is `password`
  public record CreateUploadLink(
      BucketName bucket,
      String folder,
      long mostFiles,
      long mostBytes,
      Optional<Long> lifeMillis,
      Optional<String> password) {}

  /// Shares a folder, or the newest version of a file, with an account. Needs the right to share,
  /// and each right that it gives. It replaces the caller's earlier share of this path with that
  /// account.
  ///
  /// @param rights given besides that to read: for a folder, those to write and to delete
  public record ShareWith(BucketName bucket, String path, String user, Set<Right> rights) {}

  /// An account with which files can be shared.
  public record Colleague(String name, Optional<String> fullName) {}

  /// Up to 1,000 accounts, in the order of their names.
  public record Colleagues(List<Colleague> colleagues) {}

  public record LinkId(String id) {}

  /// Selects links.
  ///
  /// @param all whether those of all accounts are listed. Only for administrators
  /// @param after [Links#next] of the page before
  public record ListLinks(boolean all, Optional<String> after) {}

  /// A page of links, by account and then newest first.
  public record Links(List<Link> links, Optional<String> next) {}

  public static final Operation<CreateLink, Link> CREATE_LINK =
      Operation.of(
              "create-link",
              "POST /links",
              SIGNED_IN,
              CreateLink.class,
              Link.class,
              "Creates a share link to a file, a specific version or a folder")
          .withPassword();
  public static final Operation<CreateBundleLink, Link> CREATE_BUNDLE_LINK =
      Operation.of(
              "create-bundle-link",
              "POST /bundle-links",
              SIGNED_IN,
              CreateBundleLink.class,
              Link.class,
              "Creates one share link to several files and folders")
          .withPassword();

  public static final Operation<ListLinks, Links> LIST_LINKS =
      Operation.of(
          "list-links", "GET /links", SIGNED_IN, ListLinks.class, Links.class, "Lists share links");
  public static final Operation<LinkId, Link> GET_LINK =
      Operation.of(
          "get-link", "GET /links/{id}", SIGNED_IN, LinkId.class, Link.class, "Shows a share link");
  public static final Operation<ChangeLink, Link> CHANGE_LINK =
      Operation.of(
              "change-link",
              "POST /links/{id}",
              SIGNED_IN,
              ChangeLink.class,
              Link.class,
              "Changes the expiry, limit or password of the caller's share link")
          .withPassword();
  public static final Operation<LinkId, None> REVOKE_LINK =
      Operation.of(
          "revoke-link",
          "DELETE /links/{id}",
          SIGNED_IN,
          LinkId.class,
          None.class,
          "Revokes a share link; an administrator may revoke any");

  public static final Operation<CreateUploadLink, Link> CREATE_UPLOAD_LINK =
      Operation.of(
              "create-upload-link",
              "POST /upload-links",
              SIGNED_IN,
              CreateUploadLink.class,
              Link.class,
              "Creates a link that lets anyone upload files to a folder")
          .withPassword();
  public static final Operation<ShareWith, Link> SHARE_WITH =
      Operation.of(
          "share-with",
          "POST /shares",
          SIGNED_IN,
          ShareWith.class,
          Link.class,
          "Shares a file or a folder with another account");
  public static final Operation<None, Links> LIST_RECEIVED =
      Operation.of(
          "list-received-shares",
          "GET /shares",
          SIGNED_IN,
          None.class,
          Links.class,
          "Lists the active shares that others have created for the caller");

  public static final Operation<KeyScope, Colleagues> LIST_COLLEAGUES =
      Operation.of(
          "list-colleagues",
          "GET /colleagues/{bucket}",
          SIGNED_IN,
          KeyScope.class,
          Colleagues.class,
          "Lists the accounts that the caller can share a file or folder with");

  static final List<Operation<?, ?>> ALL =
      List.of(
          CREATE_LINK,
          CREATE_BUNDLE_LINK,
          LIST_LINKS,
          GET_LINK,
          CHANGE_LINK,
          REVOKE_LINK,
          CREATE_UPLOAD_LINK,
          SHARE_WITH,
          LIST_RECEIVED,
          LIST_COLLEAGUES);

  private LinkOperations() {}
}
