package dev.millrace.console.files;

import dev.millrace.client.access.Caller;
import dev.millrace.client.access.Right;
import dev.millrace.console.frame.ConsoleRequest;
import java.util.Optional;

/// The actions that a file list offers for its rows.
///
/// @param folder the listed folder, or empty for search results, whose rows may be in any folder
public record Actions(Caller caller, Optional<Folder> folder) {
  public static Actions of(ConsoleRequest request, Folder folder) {
    return new Actions(request.caller(), Optional.of(folder));
  }

  /// Returns whether to show the buttons that need a permission. The action itself still checks
  /// each file.
  public boolean offers(Right right) {
    return folder
        .map(it -> it.allows(caller, right))
        .orElseGet(() ->
            caller.administrator()
                || caller.grants().stream().anyMatch(it -> it.rights().contains(right)));
  }

  /// Returns the URL to which a button submits the selection. Two actions are handled by the
  /// analysis pages: `/confirm` is the Analyse button, and `/delete-data` is the Delete button,
  /// which warns if analyses depend on the files.
  public String url(String action) {
    boolean isAnalysisAction = action.equals("/confirm") || action.equals("/delete-data");
    return folder
        .map(it -> isAnalysisAction ? it.analysesUrl(action) : it.url(action))
        .orElse("/find/selection" + action);
  }
}
