package dev.millrace.client.operation;

import static dev.millrace.client.access.Permission.SIGNED_IN;

import dev.millrace.client.operation.Operation.None;
import dev.millrace.model.BucketName;
import dev.millrace.model.VersionId;
import java.util.List;
import java.util.Optional;

/// Share links, for those who make them. Making or changing one needs the rights to read and to
/// share. NO_SUCH_RECORD for an unknown link, and for the link of another account.
public final class LinkOperations {
  /// How long a link works unless its maker chooses: seven days.
  public static final long USUAL_LIFE_MILLIS = 7 * 86_400_000L;

  /// Whether a link works.
  public enum State {
    ACTIVE,
    EXPIRED,
    /// Its limit of downloads is reached.
    USED_UP,
    /// Its file or its bucket is deleted, or its maker is disabled or lacks a right.
    SUSPENDED
  }

  /// A link.
  ///
  /// @param id names it in lists and in the audit log, and does not open it
  /// @param url the secret that opens it. Only its maker gets it
  /// @param path a key; for a folder it is empty or ends with `/`
  /// @param version absent for the newest version, and for a folder
  /// @param deleted whether it is suspended because its file or folder is deleted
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
      boolean deleted) {
    /// A link whose file exists.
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
          false);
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
              "Makes a share link to a version, the newest version or a folder")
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

  static final List<Operation<?, ?>> ALL =
      List.of(CREATE_LINK, LIST_LINKS, GET_LINK, CHANGE_LINK, REVOKE_LINK);

  private LinkOperations() {}
}
