package dev.millrace.console.files;

import dev.millrace.client.operation.LinkOperations;
import dev.millrace.client.operation.LinkOperations.Link;
import dev.millrace.console.frame.ConsoleRequest;
import dev.millrace.console.frame.Form;
import dev.millrace.console.frame.Routes;
import dev.millrace.model.BucketName;
import dev.millrace.model.ObjectRef;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;

/// The dialogs that create a link for the selected files or folders: a share link lets others
/// download them, and an upload link lets others add files.
public final class ShareDialog {

  private ShareDialog() {}

  public static void addTo(Routes routes) {
    routes.post(
        "/files/{bucket}/share-dialog",
        request -> request.dialog("files/share", Selection.of(request)));
    routes.post("/files/{bucket}/share", ShareDialog::share);
    routes.post(
        "/files/{bucket}/upload-link-dialog",
        request -> request.dialog("share/ask", Selection.of(request)));
    routes.post("/files/{bucket}/upload-link", ShareDialog::createUploadLink);
  }

  private static void share(ConsoleRequest request) {
    Selection selection = Selection.of(request);
    Form form = request.form();
    BucketName bucket = selection.folder().bucket();
    List<LinkOperations.Item> items =
        Stream.concat(
                selection.files().stream()
                    .map(key -> item(request, ObjectRef.current(bucket, key))),
                selection.folders().stream()
                    .map(it -> new LinkOperations.Item(bucket, it.prefix(), Optional.empty())))
            .toList();
    LinkOperations.Item first = items.getFirst();
    Optional<Long> lifetimeMillis = form.number("days").map(TimeUnit.DAYS::toMillis);
    Optional<Long> limit = form.number("limit");
    Optional<String> password = form.optional("password");
    // Several items get one link to all of them (a bundle). Its last argument, `keepFolders`, makes
    // it tell apart items with the same name by their folders instead of by numbers.
    request.dialog(
        "files/shared",
        items.size() == 1
            ? request.call(
                LinkOperations.CREATE_LINK,
                new LinkOperations.CreateLink(
                    bucket, first.path(), first.version(), lifetimeMillis, limit, password))
            : request.call(
                LinkOperations.CREATE_BUNDLE_LINK,
                new LinkOperations.CreateBundleLink(
                    items, lifetimeMillis, limit, password, Optional.of(true))));
  }

  private static void createUploadLink(ConsoleRequest request) {
    Selection selection = Selection.of(request);
    Form form = request.form();
    Link link =
        request.call(
            LinkOperations.CREATE_UPLOAD_LINK,
            new LinkOperations.CreateUploadLink(
                selection.folder().bucket(),
                selection.paths().getFirst(),
                form.number("files").orElse(0L),
                form.number("bytes").orElse(0L),
                form.number("days").map(TimeUnit.DAYS::toMillis),
                form.optional("password")));
    request.dialog("files/shared", link);
  }

  private static LinkOperations.Item item(ConsoleRequest request, ObjectRef file) {
    String path = file.key().value();
    // A key that ends with a slash needs a version, or the link would share all of that folder.
    boolean pinVersion = !request.form().checked("newest") || path.endsWith("/");
    return new LinkOperations.Item(
        file.bucket(),
        path,
        pinVersion ? Optional.of(request.files().stat(file).id()) : Optional.empty());
  }
}
