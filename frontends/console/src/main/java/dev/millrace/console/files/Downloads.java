package dev.millrace.console.files;

import static dev.millrace.base.MillraceException.invalid;

import dev.millrace.client.OpenObject;
import dev.millrace.client.archive.FolderZip;
import dev.millrace.client.serve.VersionResponse;
import dev.millrace.console.frame.ConsoleRequest;
import dev.millrace.console.frame.Routes;
import dev.millrace.model.ObjectRef;
import dev.millrace.model.SymbolicLinks;
import java.util.List;
import java.util.Map;
import java.util.OptionalLong;

/// Serves the contents of files, and of folders as ZIP archives. Everything except previews is sent
/// as an attachment.
public final class Downloads {
  private Downloads() {}

  public static void addTo(Routes routes) {
    routes.get("/files/{bucket}/download", Downloads::file);
    routes.get("/files/{bucket}/image", Downloads::inline);
    routes.get("/files/{bucket}/media", Downloads::inline);
    routes.get(
        "/files/{bucket}/zip",
        request ->
            zip(
                request,
                new Selection(Folder.of(request), List.of(), List.of(Folder.of(request)))));
    routes.post("/files/{bucket}/zip", request -> zip(request, Selection.of(request)));
  }

  private static void file(ConsoleRequest request) {
    new VersionResponse(request.exchange()).send(content(request, FilePages.ref(request)));
  }

  private static void inline(ConsoleRequest request) {
    ObjectRef ref = FilePages.ref(request);
    String type =
        FileType.of(ref.key())
            .mediaType()
            .orElseThrow(() -> invalid("file: this type can’t be previewed: download it"));
    new VersionResponse(request.exchange()).inline(type).send(content(request, ref));
  }

  /// Opens a file for a response, and refuses a symbolic link.
  public static VersionResponse.Opener content(ConsoleRequest request, ObjectRef ref) {
    return choice -> {
      OpenObject object = request.files().openChosen(ref, choice);
      if (object.info().file().link()) {
        object.close();
        throw SymbolicLinks.refusal(ref);
      }
      return object;
    };
  }

  private static void zip(ConsoleRequest request, Selection selection) {
    Folder folder = selection.folder();
    String name = selection.size() == 1 ? selection.firstName() : folder.name();
    List<String> prefixes = selection.folders().stream().map(Folder::prefix).toList();
    Map<String, String> headers = ConsoleRequest.zipHeaders(name);
    try (FolderZip zip =
        FolderZip.of(
            request.files(), folder.bucket(), folder.prefix(), selection.files(), prefixes)) {
      request.exchange().respond(200, headers, OptionalLong.empty(), zip::writeTo);
    }
  }
}
